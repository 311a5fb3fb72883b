#!/usr/bin/env python3
"""The course in its container, as a learner who is not root: the README's commands, the six languages and their
debuggers, the host's engine, and the images and packages of a release. usage: course.py [PART OF A NAME]

Only the checks of a release compile dlab in a container. The others install this tree's package (lab.py).
Everything runs on this machine's architecture; for the other one, apt only resolves the packages.
"""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import threading
import unittest
from typing import Callable, Iterator

from engine import BASE, VERSION, call, choose, docker, left, need
from harness import ROOT
from lab import BOXES, IMAGE, OWNER, PROMPT, run_one, run_with_image

sys.path.insert(0, str(ROOT / "tests/debug"))
from terminal import Terminal

SOCKET = "/var/run/docker.sock"
RUN_LIMIT_S, RELEASE_LIMIT_S = 1200, 3600
SUFFIXES = {"python": "py", "c": "c", "go": "go", "javascript": "js", "java": "java", "rust": "rs"}
LANGUAGES = tuple(SUFFIXES)
# The prompt, and a command that prints the stack.
DEBUGGERS = {"python": (r"\(Pdb\) ", "where"), "c": (r"\(gdb\) ", "backtrace"), "go": (r"\(dlv\) ", "stack"),
             "java": (r"\w+\[1\] ", "where"), "rust": (r"\(gdb\) ", "backtrace")}
CHECKS = []


def check(function: Callable) -> Callable:
    CHECKS.append((function.__name__.replace("_", " "), function))
    return function


def launcher(folder: pathlib.Path, *words: object) -> list:
    """docker/lab/run, started by a member of the engine's group. That user may be unable to read the checkout."""
    script = shutil.copy(ROOT / "docker/lab/run", folder)
    return ["setpriv", f"--reuid={OWNER}", f"--regid={OWNER}", f"--groups={os.stat(SOCKET).st_gid}", "env", "-i",
            f"PATH={os.environ['PATH']}", f"HOME={folder}", script, "--image", IMAGE, *map(str, words)]


def run(folder: pathlib.Path, *words: object, status: int = 0, said: str = "") -> str:
    done = call(*launcher(folder, *words), said=said, cwd=folder, limit=RUN_LIMIT_S)
    need(done.returncode == status, words, "gave", done.returncode, done.stdout[-3000:])
    return done.stdout


def solve(workspace: pathlib.Path, language: str, lab: str = "echo") -> str:
    """Replaces the starter with the reference, and returns the file's name."""
    [reference] = (ROOT / "solutions" / lab / language).glob(f"*.{SUFFIXES[language]}")
    [starter] = (path for path in workspace.rglob(f"*{reference.suffix}") if lab in str(path.relative_to(workspace)))
    starter.write_text(reference.read_text())
    return starter.name


def course_commands() -> list:
    block = re.search(r"To learn:\n\n((?:    .*\n)+)", (ROOT / "README.md").read_text())
    return [line.strip() for line in block[1].splitlines()]


@check
def the_readme_commands(folder: pathlib.Path) -> None:
    """As they are written, except the dashboard, which needs a terminal. The starter fails until it is solved."""
    *commands, dashboard = course_commands()
    need(dashboard.partition("#")[0].strip() == "dlab", dashboard)
    commands += ["dlab open --lesson --still - | grep 'echo, part answer'", "dlab test echo"]
    seen = run(folder, "lab", said="".join(f'{line}\necho "status $? of user $(id -u)"\n' for line in commands))
    statuses = re.findall(rf"^status (\d+) of user {OWNER}$", seen, re.M)
    need(statuses == ["0"] * (len(commands) - 1) + ["1"], statuses, seen[-3000:])


@check
def the_one_command_of_the_manual(folder: pathlib.Path) -> None:
    """On a terminal. The work is still there in the next container, and belongs to the learner."""
    words = re.search(r"^    docker/lab/run ([^#\n]*)", (ROOT / "stages/manual/install.md").read_text(), re.M)[1]
    command = launcher(folder, *words.replace("~", str(folder)).split())
    for first in (True, False):
        with Terminal(command, folder, os.environ) as terminal:
            terminal.expect("Created a workspace" if first else "already a workspace")
            terminal.expect(PROMPT)
            terminal.type("dlab test echo; exit\n")
            need(terminal.wait() == (1 if first else 0), terminal.text[-3000:])
        solve(folder / "lab", "python")
    need({path.lstat().st_uid for path in (folder / "lab").rglob("*")} == {OWNER})


def language_works(language: str, folder: pathlib.Path) -> None:
    run(folder, "--lang", language, "my labs")
    source = solve(folder / "my labs", language)
    run(folder, "my labs", "--", "test", "echo", "-t", "one", "--seed", "1")
    if language not in DEBUGGERS:
        return
    prompt, stack = DEBUGGERS[language]
    events = run(folder, "my labs", "--", "replay", "--node", "n1")
    event = re.search(r'^\s*(\d+) .* echo_ok ', events, re.M)
    need(event, events[:3000])
    with Terminal(launcher(folder, "my labs", "--", "debug", "--at", event[1], "--node", "n1"), folder,
                  os.environ) as terminal:
        terminal.expect(prompt)
        terminal.type(f"{stack}\n")
        terminal.expect(re.escape(source))
        terminal.expect(prompt)


CHECKS += [(f"language {name}", lambda folder, name=name: language_works(name, folder)) for name in LANGUAGES]


@check
def the_tools_of_each_language(folder: pathlib.Path) -> None:
    script = "set -e; jdb -version; rust-gdb --version; cargo new -q --vcs none --edition 2024 a; cd a; cargo run -q\n"
    need("Hello, world!" in run(folder, ".", said=script))


def has_current_toolchain(image: str, language: str) -> None:
    """A C++ node runs in the agent image, so it must not need the compiler's libraries."""
    script = {"javascript": "node -e 'process.exit(+!process.version.startsWith(`v26.`))'",
              "c": "echo 'static_assert(__GNUC__ == 16); int main() {}' >a.c && cc -fsanitize=address a.c && ./a.out",
              "c++": "printf '#include <print>\\nint main() { std::println(\"{}\", 1); }' >a.cc && "
                     "/usr/bin/c++ -std=c++23 a.cc && rm -r /usr/local/lib/dlab-toolchain && ./a.out"}[language]
    done = docker("run", "--rm", "--network", "none", "-w", "/tmp", "--entrypoint", "sh", image, "-c", script,
                  limit=RUN_LIMIT_S)
    need(done.returncode == 0, image, language, done.stdout[-3000:])


@check
def the_toolchains_are_current(_: pathlib.Path) -> None:
    has_current_toolchain(IMAGE, "c")
    has_current_toolchain(IMAGE, "javascript")


@check
def the_editor_indents_like_the_starters(folder: pathlib.Path) -> None:
    """Enter keeps the indentation, and Tab adds a level."""
    levels = {"a.py": "    ", "a.java": "    ", "a.rs": "    ", "a.js": "  ",
              "a.c": "\t", "a.go": "\t", "Makefile": "\t"}
    with Terminal(launcher(folder, "."), folder, os.environ) as terminal:
        for name in levels:
            terminal.expect(PROMPT)
            terminal.type(f"editor {name}\n")
            terminal.expect("Write Out")
            terminal.type("a\r\tb\r\tc\x13\x18")  # Ctrl-S saves and Ctrl-X quits
        terminal.expect(PROMPT)
        terminal.type("exit\n")
        terminal.wait()
    for name, level in levels.items():
        need((folder / name).read_text() == f"a\n{level}b\n{level}{level}c\n", name, repr((folder / name).read_text()))


@check
def the_javascript_sdk_on_debians_node(_: pathlib.Path) -> None:
    """It is the oldest version that the SDK supports, and the host may have a newer one."""
    made = docker("build", "-q", "--network", "host", "-", limit=RUN_LIMIT_S, said=f"FROM {IMAGE}\n"
                  "RUN rm /usr/local/bin/node* && apt-get update && apt-get install -y nodejs\n")
    need(made.returncode == 0, made.stdout[-3000:])
    image = made.stdout.split()[-1]
    done = docker("run", "--rm", "--init", "--network", "none", *BOXES, "-v", f"{ROOT}:/src:ro", "--entrypoint",
                  "python3", image, "/src/tests/sdk/test_javascript.py", limit=RUN_LIMIT_S)
    docker("rmi", image)
    need(done.returncode == 0, done.stdout[-3000:])


@check
def the_sandbox(folder: pathlib.Path) -> None:
    run(folder, "lab")
    solve(folder / "lab", "python")
    run(folder, "--sandbox", "lab", "--", "test", "echo", "-t", "one", "--box")


def on_docker(folder: pathlib.Path, *words: object, status: int = 0) -> str:
    seen = run(folder, "--docker", "lab", "--", "test", *words[:3], "--fabric", "docker", *words[3:], status=status)
    need(left() == [0, 0, 0], left())
    return " ".join(seen.split())


def engine_runs(language: str, folder: pathlib.Path) -> None:
    run(folder, "--lang", language, "lab")
    solve(folder / "lab", language)
    on_docker(folder, "echo", "-t", "one")


CHECKS += [(f"the engine runs {name}", lambda folder, name=name: engine_runs(name, folder)) for name in LANGUAGES]


@check
def the_engine_and_raw_sockets(folder: pathlib.Path) -> None:
    """The clients' pod needs /tmp, the installed solution /usr/share/dlab, and counting open files the host's PIDs."""
    run(folder, "lab")
    run(folder, "--docker", "lab", said="PYTHONPATH=/usr/share/dlab/core/sdk/python dlab test echo -t one "
        "--fabric docker -- python3 /usr/share/dlab/solutions/echo/python/echo.py\n")
    shutil.copy(ROOT / "tests/wrong/sockets/leaks_descriptors.py", folder / "lab")
    seen = on_docker(folder, "sockets", "-t", "no-leaks", "--", "python3", "leaks_descriptors.py", status=1)
    need("open" in seen and "5,000 connections" in seen, seen)


@check
def the_engine_grades_a_submission(folder: pathlib.Path) -> None:
    run(folder, "lab/class/ada")
    solve(folder / "lab/class/ada", "python")
    seen = run(folder, "--docker", "lab", "--", "grade", "class", "--labs", "echo", "--seeds", "1", "--box", "docker")
    need(re.search(r"ada +100 of 100", seen), seen)


@check
def the_engine_grades_with_current_toolchains(folder: pathlib.Path) -> None:
    for language in "c", "javascript":
        run(folder, "--lang", language, f"lab/class/{language}")
        solve(folder / "lab/class" / language, language)
    docker("rmi", "--no-prune", f"dlab-c:{VERSION}", f"dlab-node:{VERSION}")
    seen = run(folder, "--docker", "lab", "--", "grade", "class", "--labs", "echo", "--seeds", "1", "--storms", "1",
               "--box", "docker")
    need(re.search(r"\bc +100 of 100", seen) and re.search(r"javascript +100 of 100", seen), seen)
    for image, language in ("c", "c"), ("c", "c++"), ("node", "javascript"):
        has_current_toolchain(f"dlab-{image}:{VERSION}", language)


@check
def the_engine_cannot_mount_a_private_folder(folder: pathlib.Path) -> None:
    script = "cd /var/tmp && dlab new a && cd a && dlab test echo --fabric docker\n"
    seen = run(folder, "--docker", "lab", said=script, status=3)
    need("/var/tmp/a exists only inside dlab's container" in " ".join(seen.split()), seen)


@check
def the_engine_has_no_image_for_a_runtime(folder: pathlib.Path) -> None:
    run(folder, "--lang", "javascript", "lab")
    docker("rmi", "--no-prune", f"dlab-node:{VERSION}")
    seen = run(folder, "--docker", "lab", said="DLAB_BASE_IMAGE=No:Name dlab test echo --fabric docker\n", status=3)
    need("use --image with a local image that has `node`" in " ".join(seen.split()), seen)


@check
def bad_arguments(folder: pathlib.Path) -> None:
    for words, message in ((["--lang"], "needs a value"), (["--long"], "no option"), (["a", "b"], "only one folder"),
                           (["a:b"], "colon"), (["--no-solutions"], "cannot be combined"),
                           (["--lang", "cobol", "a"], "cobol"), (["--install", "a;b"], "package names")):
        need(message in run(folder, *words, status=2), words)
    need("is not a workspace" in run(folder, "."))


@contextlib.contextmanager
def registry(folder: pathlib.Path) -> Iterator[str]:
    """Yields its address, on loopback."""
    if not shutil.which("docker-registry"):
        raise unittest.SkipTest("docker-registry is not installed")
    (folder / "registry.yml").write_text(f"version: 0.1\nstorage: {{filesystem: {{rootdirectory: {folder}/layers}}}}\n"
                                         "http: {addr: '127.0.0.1:0'}\n")
    with subprocess.Popen(["docker-registry", "serve", folder / "registry.yml"], stdout=subprocess.DEVNULL,
                          stderr=subprocess.PIPE, text=True) as server:
        try:
            started = next(line for line in server.stderr if "listening on" in line)
            threading.Thread(target=server.stderr.read, daemon=True).start()  # a full pipe would block it
            yield re.search(r"127\.0\.0\.1:\d+", started)[0]
        finally:
            server.terminate()


@check
def the_published_image_is_pulled(folder: pathlib.Path) -> None:
    """The clone has a version of its own, so that no local image has the name."""
    clone, local = folder / "clone", "dlab:0.0.0-python"
    shutil.copytree(ROOT / "docker/lab", clone / "docker/lab")
    (clone / "Makefile").write_text("VERSION := 0.0.0\n")
    call("git", "init", "-q", clone)
    call("git", "-C", clone, "remote", "add", "origin", "git@github.com:Owner/dlab.git")
    with registry(folder) as address:
        published = f"{address}/owner/dlab:0.0.0-python"
        docker("tag", IMAGE, published)
        pushed = docker("push", "-q", published, limit=RUN_LIMIT_S)
        docker("rmi", published)
        need(pushed.returncode == 0, pushed.stdout)
        first, second = (call(clone / "docker/lab/run", folder / "lab", said="dlab next\n", limit=RUN_LIMIT_S,
                              env={**os.environ, "DLAB_REGISTRY": address}) for _ in range(2))
        docker("rmi", published, local)
    need(f"Downloading the image {published}" in first.stdout and "Created a workspace" in first.stdout, first.stdout)
    need(second.returncode == 0 and "Downloading" not in second.stdout and "echo" in second.stdout, second.stdout)


@check
def both_architectures_have_the_packages(_: pathlib.Path) -> None:
    """install-languages, with an apt-get that only simulates, for a system on which nothing is installed."""
    for architecture in ("amd64", "arm64"):
        settings = (f'APT::Architecture "{architecture}"; APT::Architectures {{ "{architecture}"; }}; '
                    'APT::Get::Simulate "true"; Dir::State::status "/dev/null";')
        done = docker("run", "--rm", "-i", "--network", "host", "-e", f"SETTINGS={settings}", BASE, "sh", "-c",
                      'echo "$SETTINGS" >/etc/apt/apt.conf.d/simulate && exec sh -s "$@"', "sh", *LANGUAGES,
                      said=(ROOT / "docker/lab/install-languages").read_text(), limit=RUN_LIMIT_S)
        need(done.returncode == 0, architecture, done.stdout[-3000:])


@check
def a_release_is_built_from_source(folder: pathlib.Path) -> None:
    done = call(ROOT / "docker/lab/build-release", "dlab-test-release", folder, "--network", "host",
                limit=RELEASE_LIMIT_S)
    need(done.returncode == 0, done.stdout[-3000:])
    packages = {"no-solutions" in path.name: call("dpkg-deb", "-c", path).stdout for path in folder.glob("*.deb")}
    need("/solutions/" in packages[False] and "/solutions/" not in packages[True], list(folder.iterdir()))
    need(packages[True].count(".db\n") == packages[True].count(".scenario\n") > 0, "a demo has no recording")


@check
def the_launcher_builds_one_language(folder: pathlib.Path) -> None:
    """With the packages that the check above installed, but less optimized."""
    words = ["--no-solutions", "--build", folder, "--", "solution", "echo", "--anyway"]
    done = call(ROOT / "docker/lab/run", *words, limit=RELEASE_LIMIT_S)
    need(f"Building the image dlab:{VERSION}-python-no-solutions" in done.stdout, done.stdout[-3000:])
    need(done.returncode != 0, done.stdout[-3000:])
    done = call(ROOT / "docker/lab/run", "--no-solutions", folder, "--", "demo", "split-brain", "--plain", limit=120)
    need(done.returncode == 0 and "Building" not in done.stdout, done.stdout[-3000:])


def run_all(chosen: list) -> None:
    for name, function in chosen:
        run_one(name, function)


if __name__ == "__main__":
    run_with_image(choose(CHECKS, [function for _, function in CHECKS]), run_all, all_languages=True)
