#!/usr/bin/env python3
"""docker/lab/run against a stand-in for docker, and the dev container's settings. tests/docker/course.py has an engine.

The script runs under the first `sh` on PATH, so another shell can be put there.
"""
import json
import os
import re
import shutil
import subprocess

from harness import DLAB, ROOT, Case, main, run
from tmux_terminal import Terminal

VERSION = re.search(r"^VERSION := (\S+)", (ROOT / "Makefile").read_text(), re.M)[1]
# Each line of the file `images` is an image that is here or can be pulled.
DOCKER = """#!/bin/sh
echo "$*" >>"$HOME/calls"
case $1 in
info) [ "$3" = '{{.Host.RemoteSocket.Path}}' ] && echo "${PODMAN_SOCKET:-}" ;;
context | exec) false ;;
image) grep -qxF "$3" "$HOME/images" ;;
pull) [ -z "${INTERRUPT:-}" ] || kill -INT $PPID; grep -qxF "$2" "$HOME/images" ;;
esac
"""
TOOLCHAINS = {"python": "python", "python-threads": "python", "c": "c", "go": "go", "goroutines": "go",
              "javascript": "javascript", "javascript-commonjs": "javascript", "typescript": "javascript",
              "java": "java", "rust": "rust", "rust-make": "rust"}
ON_GITHUB = ("https://github.com/Owner/My.Lab", "https://github.com/Owner/My.Lab.git", "http://github.com/owner/my.lab",
             "https://www.github.com/owner/my.lab.git/", "https://user:secret@github.com/owner/my.lab/",
             "git@github.com:Owner/My.Lab.git", "git@github.com:/owner/my.lab", "github.com:owner/my.lab",
             "org-42@github.com:owner/my.lab.git", "git@github.com-work:owner/my.lab.git",
             "ssh://git@github.com/owner/my.lab.git", "ssh://git@ssh.github.com:443/owner/my.lab.git",
             "git://github.com/owner/my.lab.git", "git+ssh://git@GitHub.com/owner/my.lab", "gh:owner/my.lab")
ELSEWHERE = ("https://gitlab.example/owner/my.lab", "https://github.com.example/owner/my.lab", "/srv/owner/my.lab",
             "git@github.com-a.example:owner/my.lab", "https://mirror.example/github.com/owner/my.lab",
             "https://github.com/owner", "../my.lab")
PUBLISHED = f"ghcr.io/owner/my.lab:{VERSION}-python"


def git(folder, *words):
    return subprocess.check_output(["git", "-C", folder, *words], text=True)


def write_program(path, text):
    path.parent.mkdir(exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


class Launcher(Case):
    def setUp(self):
        super().setUp()
        self.clone = self.folder / "my clone"
        shutil.copytree(ROOT / "docker/lab", self.clone / "docker/lab")
        shutil.copy(ROOT / "Makefile", self.clone)
        git(self.clone, "init", "-q")
        git(self.clone, "config", "url.https://github.com/.insteadOf", "gh:")
        write_program(self.folder / "bin/docker", DOCKER)

    def launch(self, *words, images=(), status=0, **variables):
        """Returns the calls of docker that get or start an image. The call that starts the hub goes to self.hub."""
        (self.folder / "images").write_text("".join(f"{image}\n" for image in images))
        (self.folder / "calls").write_text("")
        env = {"HOME": self.folder, "PATH": f"{self.folder}/bin:{os.environ['PATH']}", **variables}
        done = subprocess.run(["sh", self.clone / "docker/lab/run", *words], cwd=self.folder, env=env, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=60)
        self.assertEqual(done.returncode, status, done.stderr)
        self.errors = done.stderr
        lines = (self.folder / "calls").read_text().splitlines()
        self.hub = next((line for line in lines if " -- hub " in line), None)
        calls = (line.partition(" ") for line in lines)
        return {command: rest for command, _, rest in calls if command in ("pull", "tag", "build", "run")}

    def built_for(self, *words):
        calls = self.launch(*words)
        language = re.search(r"LANGUAGES=(\w+)", calls["build"])
        image = f"dlab:{VERSION}-{language[1]}" if language else f"dlab:{VERSION}"
        self.assertIn(f"-t {image} ", calls["build"])
        self.assertIn(image, calls["run"].split())
        return language[1] if language else "all"

    def test_the_address_comes_from_any_form_of_the_origin(self):
        for origin in ON_GITHUB:
            with self.subTest(origin):
                git(self.clone, "config", "remote.origin.url", origin)
                calls = self.launch("lab", images=[PUBLISHED])
                self.assertEqual(list(calls), ["pull", "tag", "run"])
                self.assertEqual(calls["tag"], f"{PUBLISHED} dlab:{VERSION}-python")
                self.assertNotIn("secret", self.errors)

    def test_another_host_has_no_published_image(self):
        for origin in ELSEWHERE:
            with self.subTest(origin):
                git(self.clone, "config", "remote.origin.url", origin)
                self.assertEqual(list(self.launch("lab", images=[PUBLISHED])), ["build", "run"])

    def test_a_download_inside_another_repository_has_no_origin(self):
        git(self.clone, "config", "remote.origin.url", ON_GITHUB[0])
        (self.clone / ".git").rename(self.folder / ".git")
        self.assertEqual(list(self.launch("lab", images=[PUBLISHED])), ["build", "run"])

    def test_a_fork_uses_the_image_of_upstream_or_builds(self):
        git(self.clone, "config", "remote.origin.url", "https://github.com/learner/my.lab")
        self.assertEqual(list(self.launch("lab", images=[PUBLISHED])), ["pull", "build", "run"])
        git(self.clone, "config", "remote.upstream.url", ON_GITHUB[0])
        self.assertEqual(list(self.launch("lab", images=[PUBLISHED])), ["pull", "tag", "run"])

    def test_an_interrupted_download_starts_no_build(self):
        git(self.clone, "config", "remote.origin.url", ON_GITHUB[0])
        self.assertEqual(list(self.launch("lab", status=130, INTERRUPT="yes")), ["pull"])

    def test_a_local_image_is_used_unless_a_build_is_asked_for(self):
        git(self.clone, "config", "remote.origin.url", ON_GITHUB[0])
        for image in (f"dlab:{VERSION}-python", f"dlab:{VERSION}"):
            calls = self.launch("lab", images=[image])
            self.assertEqual(list(calls), ["run"])
            self.assertTrue(calls["run"].endswith(f" -v {self.folder}/lab:/lab {image}"), calls)
            self.assertEqual(list(self.launch("--build", "lab", images=[image, PUBLISHED])), ["build", "run"])

    def test_no_solutions_never_uses_an_image_that_has_them(self):
        git(self.clone, "config", "remote.origin.url", ON_GITHUB[0])
        calls = self.launch("--no-solutions", "lab", images=[f"dlab:{VERSION}", f"dlab:{VERSION}-python", PUBLISHED])
        self.assertEqual(calls["pull"], f"{PUBLISHED}-no-solutions")
        self.assertIn(f"SOLUTIONS=no -t dlab:{VERSION}-python-no-solutions ", calls["build"])

    def test_each_language_gets_its_own_tools_at_first_and_later(self):
        table = (ROOT / "core/base/language_table.c").read_text()
        self.assertCountEqual(re.findall(r'\{ \.name = "(.*?)"', table), TOOLCHAINS)
        for language, toolchain in TOOLCHAINS.items():
            with self.subTest(language):
                self.assertEqual(self.built_for("--lang", language, language), toolchain)
                self.dlab("new", language, "--lang", language)
                self.assertEqual(self.built_for(language), toolchain)
                self.assertEqual(self.built_for("--lang", "python", language), toolchain)

    def test_a_workspace_gets_every_language_that_it_uses(self):
        self.dlab("new", "lab")
        for name in (".dlab/a.c", "node_modules/a.c", "target/a.c", "echo/main.go"):
            (self.folder / "lab" / name).parent.mkdir(exist_ok=True)
            (self.folder / "lab" / name).touch()
        self.assertEqual(self.built_for("lab"), "go")
        self.assertEqual(self.built_for("--lang", "rust", "lab"), "all")

    def test_unknown_programs_get_all_languages_unless_one_is_named(self):
        self.assertEqual(self.built_for("empty", "--", "grade", "class.zip"), "all")
        self.assertEqual(self.built_for("bin"), "all")
        self.assertEqual(self.built_for("--lang", "go", "bin", "--", "grade", "class.zip"), "go")

    def test_only_a_new_workspace_is_told_the_language(self):
        for words, ending in ((["go"], "-go --lang go"), (["go", "--", "list"], "-go list"), (["all"], "")):
            self.assertTrue(self.launch("lab", "--lang", *words)["run"].endswith(f"dlab:{VERSION}{ending}"), words)

    def test_the_shared_port_can_have_one_address(self):
        for words, port in (((), "8400"), (("--bind", "127.0.0.2"), "127.0.0.2:8400"),
                            (("--bind", "::1"), "[::1]:8400")):
            self.launch("--share", *words, "lab")
            self.assertIn(f"--publish={port}:8400 ", self.hub)
        for words in ("--bind", "::1"), ("--share", "--bind", "my-laptop"):
            self.assertEqual(self.launch(*words, "lab", status=2), {})

    def test_an_unknown_language_downloads_nothing(self):
        self.assertEqual(self.launch("--lang", "cobol", "lab", status=2), {})
        self.assertIn('no language "cobol"', self.errors)

    def test_podmans_client_reports_the_socket(self):
        for reported in "/run/podman.sock", "unix:///run/podman.sock":
            calls = self.launch("--docker", "lab", PODMAN_SOCKET=reported)
            self.assertIn("-v /run/podman.sock:/var/run/docker.sock ", calls["run"])


class Installer(Case):
    """tests/tools/toolchain.sh install, without micromamba or with a stand-in."""

    def install(self, status, prefix="prefix"):
        for name in "sh", "dirname", "mkdir", "readlink", "mktemp", "rm":
            if not (self.folder / name).exists():
                (self.folder / name).symlink_to(shutil.which(name))
        return run(ROOT / "tests/tools/toolchain.sh", "install", self.folder / prefix, status=status,
                   env={"PATH": str(self.folder)})

    def test_it_says_where_to_get_micromamba(self):
        self.assertRegex(self.install(1), "needs micromamba.*https://")

    def test_it_refuses_a_path_in_which_gcc_could_not_link(self):
        self.assertIn("the path has a space", self.install(1, "my tools"))

    def test_it_replaces_only_its_own_commands(self):
        write_program(self.folder / "micromamba", "#!/bin/sh\nexit 1\n")
        node = self.folder / "prefix/bin/node"
        node.parent.parent.mkdir()
        write_program(node, "mine")
        self.assertIn(f"{node} exists", self.install(1))
        self.assertEqual(node.read_text(), "mine")
        earlier = self.folder / "prefix/lib/dlab-toolchain/node"
        earlier.parent.mkdir(parents=True)
        node.rename(earlier)
        node.symlink_to(earlier)
        self.assertIn("micromamba could not install gcc=16", self.install(1))


class Advice(Case):
    def test_it_depends_on_what_started_the_container(self):
        for kind, package, engine in (("script", '--install "etcd-server"', "docker/lab/run with --docker"),
                                      ("image", 'MORE="etcd-server"', "dlab guide container"),
                                      ("devcontainer", 'devcontainer.json with "etcd-server"', "--fabric sim")):
            env = {"DLAB_CONTAINER": kind, "PATH": self.folder, "DOCKER_HOST": f"unix://{self.folder}/absent"}
            output = subprocess.run([DLAB, "doctor"], cwd=self.folder, env=env, text=True, capture_output=True).stdout
            self.assertIn(package, output)
            self.assertIn(engine, output)
            self.assertNotRegex(output, "apt-get|systemctl")


class DevContainer(Case):
    def test_the_first_terminal_opens_the_lesson_and_the_editor_and_git_sees_the_code(self):
        config = json.loads(re.sub(r"(?m)^\s*//.*", "", (ROOT / ".devcontainer/devcontainer.json").read_text()))
        settings = config["customizations"]["vscode"]["settings"]
        git(self.folder, "init", "-q")
        shutil.copy(ROOT / ".gitignore", self.folder)
        write_program(self.folder / "bin/code", f'#!/bin/sh\necho "$*" >{self.folder}/opened\n')
        path = f"{self.folder}/bin:{os.path.dirname(DLAB)}:{os.environ['PATH']}"
        for _ in "created", "rebuilt":
            subprocess.run(config["onCreateCommand"], shell=True, cwd=self.folder, env={**os.environ, "PATH": path},
                           stdout=subprocess.DEVNULL, check=True)
        unsaved = git(self.folder, "ls-files", "--others", "--exclude-standard").splitlines()
        self.assertLessEqual(set(config["customizations"]["codespaces"]["openFiles"]), set(unsaved))

        terminal = Terminal(self.folder / "socket")
        self.addCleanup(terminal.close)
        variables = [f"{name}={value}" for name, value in settings["terminal.integrated.env.linux"].items()]
        start = settings["terminal.integrated.cwd"].replace("${workspaceFolder}", str(self.folder))
        # VS Code gives its terminal panel a third of the window's height.
        terminal.start(start, ["env", f"PATH={path}", *variables, "dlab"], 120, 10)
        terminal.wait("(?s)echo, part answer.*e edit")
        terminal.press("e")
        opened = self.folder / "opened"
        terminal.wait(lambda _: opened.exists() and "echo/echo.py" in opened.read_text(), "a call of the editor")


if __name__ == "__main__":
    main()
