#!/usr/bin/env python3
"""The image with dlab in it (docker/lab): it is built from the package of this tree, as apt installs it on a bare Debian, and
does what a learner does: a workspace, nodes in four languages, the dashboard. usage: lab.py [PART OF A NAME]

Without an engine, or a mirror of Debian that a container reaches, all is skipped, with the reason.
It runs one check as a learner and one as an instructor, or all with DLAB_SOAK=1.
"""
import concurrent.futures
import fcntl
import json
import os
import pathlib
import pty
import re
import select
import shutil
import struct
import sys
import tempfile
import termios
import time
import zipfile

from engine import AGENT_IMAGE, BASE, VERSION, Engine, call, choose, docker, need, skip_all, soak, without_agent_image
from harness import BUILD, ROOT, tally

IMAGE = "dlab:test"
OWNER = 4321  # somebody who has no name in the image
BOXES = [word for kind in ("seccomp", "apparmor", "systempaths") for word in ("--security-opt", f"{kind}=unconfined")]
BUILD_LIMIT_S, SCREEN_LIMIT_S = 900, 60
PROMPT = r"/lab.{0,20}\$ "  # with colours between
CHECKS = []


def check(function):
    CHECKS.append((function.__name__.replace("_", " "), function))
    return function


def lab(folder, *words, options=(), said=""):
    """`docker run` as the README has it, but without a terminal; `said` are lines for the shell."""
    return docker("run", "--rm", "-i", "--network", "none", *options, "-v", f"{folder}:/lab", IMAGE, *words, said=said, limit=120)


def passes(folder, *words, **more):
    done = lab(folder, *words, **more)
    need(done.returncode == 0, words, done.stdout[-3000:])
    return done.stdout


JS_NODE = """
require("readline").createInterface({ input: process.stdin }).on("line", line => {
    const msg = JSON.parse(line), body = msg.body, out = [{ dest: "dlab", body: { type: "done" } }];
    const answer = { init: { type: "init_ok" }, echo: { type: "echo_ok", echo: body.echo } }[body.type];
    if (answer) out.unshift({ src: msg.dest, dest: msg.src, body: { ...answer, in_reply_to: body.msg_id } });
    process.stdout.write(out.map(o => JSON.stringify(o) + "\\n").join(""));
});
"""


HOSTILE = """
import os, signal
for pid in [os.getppid(), *range(2, 400)]:
    try:
        pid != os.getpid() and os.kill(pid, signal.SIGSTOP)
    except OSError:
        pass
for path in ("/autograder/grades/grades.db", "/autograder/results/results.json", "../.dlab/x", "echo/echo.py"):
    try:
        open(path, "a").close()
        raise SystemExit(f"{path} can be written")
    except OSError:
        pass
"""


@check
def a_workspace_opens_in_the_folder(folder):
    """Its files are the caller's, and so is what a run leaves there."""
    seen = passes(folder, said="id -u; dlab test echo -t one; echo ended\n")
    need("Created a workspace" in seen and f"\n{OWNER}\n" in seen and "ended" in seen, seen)
    files = [folder, *folder.rglob("*")]
    need(folder / ".dlab/runs" in files and {f.lstat().st_uid for f in files} == {OWNER}, {(f, f.lstat().st_uid) for f in files})
    need("Created a workspace" not in passes(folder, said="true\n"))


@check
def nodes_in_four_languages_pass(folder):
    passes(folder, "new", ".")
    shutil.copytree(ROOT / "solutions/echo", folder / "solved")
    shutil.copy(ROOT / "core/sdk/python/dlab.py", folder / "solved/python")
    (folder / "solved/node.js").write_text(JS_NODE)
    passes(folder, "test", "echo", "-t", "one", "--", "python3", "solved/python/echo.py")
    passes(folder, "test", "echo", "-t", "one", "--", "node", "solved/node.js")
    for language, node in (("c", "echo.c"), ("go", "main.go")):
        where = folder / language
        passes(folder, "new", language, "--lang", language)
        shutil.copy(folder / "solved" / language / node, where / "echo" / node)
        seen = passes(folder, said=f"cd {language} && dlab test echo -t one; echo status $?\n")
        need("status 0" in seen, seen[-3000:])


@check
def sim_and_proc_work(folder):
    passes(folder, "new", ".")
    shutil.copy(ROOT / "solutions/echo/python/echo.py", folder / "echo/echo.py")
    passes(folder, "test", "echo", "-t", "one", "--fabric", "proc")
    passes(folder, "test", "echo", "-t", "one", "--check-determinism")
    need("!!" not in passes(folder, "doctor"), "doctor finds faults")


@check
def programs_with_threads_keep_virtual_time(folder):
    """Docker's own profile forbids constant addresses, and to read another's memory in the quick way."""
    shutil.copy(ROOT / "tests/right/echo/thread_each.py", folder / "node.py")
    passes(folder, "test", "echo", "--check-determinism", "--", "python3", "node.py")
    passes(folder, "warp", "--", "sleep", "3600")  # in real time, it would outlast the command's limit


@check
def boxes_work_or_say_what_they_want(folder):
    passes(folder, "new", ".")
    shutil.copy(ROOT / "solutions/echo/python/echo.py", folder / "echo/echo.py")
    refused = lab(folder, "test", "echo", "-t", "one", "--box")
    need(refused.returncode == 3 and " ".join(BOXES) in " ".join(refused.stdout.split()), refused.stdout)
    passes(folder, "test", "echo", "-t", "one", "--box", options=BOXES)


@check
def gradescope_has_an_autograder(folder):
    """In a container that allows no boxes, where a hostile node is no harder to bear: each is another user."""
    folder.chmod(0o755)
    for name in ("submission/echo", "results"):
        (folder / name).mkdir(parents=True)
    (folder / "submission/dlab.json").write_text('{"language": "python", "labs": {"echo": {"run": ["python3", "echo/echo.py"]}}}')
    shutil.copy(ROOT / "core/sdk/python/dlab.py", folder / "submission")
    (folder / "submission/echo/echo.py").write_text(HOSTILE + (ROOT / "solutions/echo/python/echo.py").read_text())
    (folder / "stub.deb").write_text("!<arch>\ndebian-binary")  # the image has this dlab installed already
    passes(folder, "grade", "--package", "gradescope", "--labs", "echo", "--storms", "21", "stub.deb", "--out", ".")
    with zipfile.ZipFile(folder / "autograder.zip") as files:
        files.extract("run_autograder", folder)
        files.extract("grade.json", folder / "source")  # holds the number of storms
    done = docker("run", "--rm", "--network", "none", "--user", "0", "--entrypoint", "sh", "--pids-limit", "3000", "-v", f"{folder}:/autograder",
                  IMAGE, "/autograder/run_autograder", limit=300)
    results = json.loads((folder / "results/results.json").read_text())
    need("sandbox is unavailable" in done.stdout and sum(test["score"] for test in results["tests"]) == 100, done.stdout, results)


@check
def the_dashboard_opens(folder):
    """In a terminal, through `docker run -it`; `q` leaves it."""
    passes(folder, "new", ".")
    pid, terminal = pty.fork()
    if pid == 0:
        os.execvp("docker", ["docker", "run", "-it", "--rm", "-v", f"{folder}:/lab", "--network", "none", IMAGE])
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 30, 100, 0, 0))
    wait_screen(terminal, PROMPT)
    os.write(terminal, b"dlab\r")
    wait_screen(terminal, "echo, part answer")
    os.write(terminal, b"H")
    wait_screen(terminal, "(?s)░.*exactly-once")  # the roadmap, in UTF-8
    os.write(terminal, b"q")
    wait_screen(terminal, PROMPT)
    os.write(terminal, b"exit\r")
    need(os.waitpid(pid, 0)[1] == 0)


def wait_screen(terminal, pattern):
    seen, limit = b"", time.monotonic() + SCREEN_LIMIT_S
    while not re.search(pattern, seen.decode(errors="ignore")):
        need(select.select([terminal], [], [], max(0, limit - time.monotonic()))[0], f"{pattern} is not to be seen:", seen)
        seen += os.read(terminal, 65536)
    return seen.decode(errors="replace")


@check
def pbft_runs_on_docker_from_the_package(folder):
    """An ordinary user with the installed package, no checkout and no agent image. The workspace has the same path in
    the container as on the host, so the engine can mount it."""
    engine = "/var/run/docker.sock"
    def shell(command):
        return docker("run", "--rm", "--network", "none", "--user", f"{OWNER}:{OWNER}", "--group-add", os.stat(engine).st_gid,
                      "-v", f"{engine}:{engine}", "-v", f"{folder}:{folder}", "-w", folder, "--entrypoint", "sh", IMAGE,
                      "-c", command, limit=BUILD_LIMIT_S)
    test = "dlab test pbft -t traitor-two-faced --fabric docker"
    with without_agent_image():
        need(Engine.missing_image(AGENT_IMAGE))
        done = shell(f"dlab new . && cp /usr/share/dlab/solutions/pbft/python/pbft.py pbft/ && {test}")
        need(done.returncode == 0 and "building the Docker image" in done.stdout and "1 of 1" in done.stdout, done.stdout)
        shutil.copy(ROOT / "tests/wrong/pbft/trusts_the_primary.py", folder / "pbft/wrong.py")
        done = shell(f"{test} -- python3 pbft/wrong.py")
        need(done.returncode == 1 and re.search(r"dlab guide pbft --rule [789]\b", done.stdout) and "building" not in done.stdout, done.stdout)


@check
def the_package_goes_without_a_trace(_):
    """What apt installed on a bare Debian, it purges. The empty folders in /run belong to the image."""
    command = ("dlab demo split-brain --plain >/dev/null && rm -r .dlab && rmdir /run/dlab/terminals /run/dlab && "
               "apt-get purge -qq -y dlab >/dev/null && find / -xdev -iname '*dlab*'")
    done = docker("run", "--rm", "--network", "none", "--entrypoint", "sh", IMAGE, "-c", command, limit=120)
    need(done.returncode == 0 and not [line for line in done.stdout.splitlines() if line.startswith("/")], done.stdout[-3000:])


# ---

def build_image(all_languages=False):
    """From the package that the tree makes here, where this is the Debian of the image; None, or what went wrong.
    The checks that run by default need only Python."""
    languages = () if all_languages else ("--build-arg", "LANGUAGES=python")
    if missing := Engine.need_installer():
        return missing
    made = call("make", "-s", "-C", ROOT, "deb", "OPTIMIZE=no", limit=BUILD_LIMIT_S)
    if made.returncode != 0:
        return made.stdout
    with tempfile.TemporaryDirectory(prefix="dlab-lab-") as context:
        shutil.copy(next(BUILD.glob(f"dlab_{VERSION}_*.deb")), f"{context}/dlab.deb")
        for name in ("tests/tools/install.sh", "docker/lab/Dockerfile", "docker/lab/enter", "docker/lab/install-languages",
                     "docker/lab/hub", "docker/lab/nanorc", "docker/install-toolchain"):
            pathlib.Path(context, name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, f"{context}/{name}")
        made = docker("build", "-q", "--network", "host", "-t", IMAGE, "--build-arg", "DEB=dlab.deb", "-f", f"{context}/docker/lab/Dockerfile",
                      *languages, context, limit=BUILD_LIMIT_S)
    return None if made.returncode == 0 else made.stdout


def why_not():
    """What is no fault of the image."""
    if "VERSION_CODENAME=bookworm" not in pathlib.Path("/etc/os-release").read_text():
        return "the package is made here, and the image wants one of Debian 12"
    fetched = docker("run", "--rm", "--network", "host", BASE, "apt-get", "update", limit=120)
    return "no container reaches a mirror of Debian" if fetched.returncode != 0 or "Err:" in fetched.stdout else None


def run_one(name, function):
    with tempfile.TemporaryDirectory(prefix="dlab-lab-") as folder:
        os.chown(folder, OWNER, OWNER)
        tally.attempt(name, function, pathlib.Path(folder))


def run_all(chosen):
    alone = (pbft_runs_on_docker_from_the_package, the_dashboard_opens)  # one runs in real time, the other forks
    for one in (c for c in chosen if c[1] in alone):
        run_one(*one)
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(lambda c: run_one(*c), [c for c in chosen if c[1] not in alone]))


def run_with_image(chosen, run, all_languages):
    """Builds the image, calls run(chosen), and exits."""
    engine = Engine()
    try:
        missing = engine.missing or (os.geteuid() != 0 and "only root can become another user") or engine.need_installer()
        fault = None if missing else build_image(all_languages)
        missing = missing or (fault and why_not())
        if missing:
            skip_all(chosen, missing)
        elif fault:
            tally.check("the image is built", False, fault[-3000:])
        else:
            run(chosen)
    finally:
        engine.stop()
    tally.finish()


if __name__ == "__main__":
    run_with_image(choose(CHECKS, (a_workspace_opens_in_the_folder, gradescope_has_an_autograder)), run_all,
                   all_languages=len(sys.argv) > 1 or bool(soak(True)))
