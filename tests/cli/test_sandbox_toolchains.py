"""The sandbox runs the interpreters and compilers that run outside it, or says why not."""
import functools
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from class_fixtures import NODE, GradingTest, correct, run_by, starter, write
from harness import DLAB, ROOT, dlab, main, run

PYTHON = os.path.realpath(shutil.which("python3"))
# Stands in for Ubuntu's restriction: the sysctl is on, and no namespace can be made.
RESTRICTED = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
int unshare(int flags) { return errno = EPERM, -1; }
int geteuid(void) { return 1000; }
int access(const char *path, int mode) {
    int (*real)(const char *, int) = dlsym(RTLD_NEXT, "access");
    return strcmp(path, "/.dockerenv") ? real(path, mode) : -1;
}
FILE *fopen(const char *path, const char *mode) {
    FILE *(*real)(const char *, const char *) = dlsym(RTLD_NEXT, "fopen");
    return strstr(path, "apparmor_restrict") ? fmemopen("1\n", 2, "r") : real(path, mode);
}
"""


@functools.lru_cache(maxsize=None)
def has_sandbox():
    with tempfile.TemporaryDirectory() as folder:
        write(Path(folder), correct())
        said = dlab("test echo -t one --box", cwd=folder, status=None)
        return "unavailable" not in said and "namespaces" not in said


class SandboxTest(GradingTest):
    box = "auto"

    def setUp(self):
        super().setUp()
        if not has_sandbox():
            self.skipTest("the sandbox is unavailable")

    def script(self, path, text):
        self.put({path: "#!/bin/sh\n" + text})
        (self.folder / path).chmod(0o755)

    def put_first(self, folder):
        self.env["PATH"] = f"{self.folder / folder}:{self.env['PATH']}"

    def sandboxed(self, files, status=0):
        self.put({"work": files})
        return self.says("test echo -t one --box", cwd="work", status=status)


class HiddenFiles(SandboxTest):
    def test_a_node_outside_the_workspace_is_named(self):
        self.put({"work": correct(), "other": correct()})
        self.script("other/node", "exec python3 echo/echo.py\n")
        (self.folder / "work/link.py").symlink_to("../other/echo/echo.py")
        for command in "python3 ../other/echo/echo.py", "python3 link.py", f"{self.folder}/other/node":
            with self.subTest(command):
                said = self.says(f"test echo -t one --box -- {command}", cwd="work", status=None)
                self.assertIn(f"the node cannot read {command.split()[-1]}, because the sandbox hides", said)
                self.assertIn(f"your files outside {self.folder}/work.", said)

    def test_another_failure_gets_no_such_warning(self):
        self.assertNotIn("sandbox hides", self.sandboxed(starter("python"), status=1))


class Compilers(SandboxTest):
    def test_a_compiler_that_is_linked_into_local_bin(self):
        """As docker/install-toolchain lays it out."""
        self.put({".local/lib/gcc/conda-meta/history": "", ".local/bin/other": "", "class/sa": starter("c")})
        self.script(".local/lib/gcc/wrappers/cc", "echo 'a.c:1:1: error: the chosen compiler' >&2; exit 1")
        (self.folder / ".local/bin/cc").symlink_to(self.folder / ".local/lib/gcc/wrappers/cc")
        self.put_first(".local/bin")
        self.assertIn("the chosen compiler", self.grade("class", status=3))


class Interpreters(SandboxTest):
    def environment(self, folder, python=PYTHON):
        """Returns a workspace that needs the environment."""
        run(python, "-m", "venv", "--without-pip", self.folder / folder)
        write(next((self.folder / folder).glob("lib/python3*/site-packages")), {"small_package.py": ""})
        return {**correct(), "echo/echo.py": b"import small_package\n" + NODE}

    def test_a_virtual_environment_but_nothing_beside_it(self):
        files = self.environment("course")
        self.put({"course/hidden.txt": ""})
        check = f"import os\nassert not os.path.exists('{self.folder}/course/hidden.txt')\n".encode()
        self.put({"class/sa": {**files, "echo/echo.py": check + files["echo/echo.py"]}})
        self.put_first("course/bin")
        self.assertNotIn("Warning: the sandbox", self.grade("class"))
        self.assertEqual(self.scores(), {"sa": 100})

    def test_an_environment_in_the_workspace_whose_python_is_behind_links(self):
        files = self.environment("work/.venv")
        self.put({"versions/3.1": {}})
        (self.folder / "versions/3").symlink_to("3.1")
        (self.folder / "versions/3.1/python3").symlink_to(PYTHON)
        (self.folder / "work/.venv/bin/python3").unlink()
        (self.folder / "work/.venv/bin/python3").symlink_to(self.folder / "versions/3/python3")
        self.put_first("work/.venv/bin")
        self.sandboxed(files)

    def test_a_shim_is_resolved_without_the_workspaces_choice(self):
        files = self.environment("versions/new")
        self.script("shims/python3",
                    f'test -e .python-version && exit 1\nexec {self.folder}/versions/new/bin/python3 "$@"')
        self.put_first("shims")
        self.assertNotIn("Warning", self.sandboxed(files))
        self.assertIn("ignores this folder's version file", self.sandboxed({".python-version": "old"}))

    def test_an_unknown_interpreter_is_named(self):
        self.put_program("python3", f'exec {PYTHON} "$@"')
        self.put({"class/sa": correct()})
        for said in self.sandboxed(correct()), self.says("doctor", status=None), self.grade("class"):
            self.assertRegex(said, f"cannot use your python3 \\({self.folder}/bin/python3\\).*DLAB_TOOLCHAINS")

    def test_a_jdk_has_its_settings_wherever_its_links_lead(self):
        self.script("jdk/bin/java", 'test -f "${0%/*}/../conf/security/java.security" && exec python3 echo/echo.py')
        self.put({"jdk/lib/jvm.cfg": "", "settings/security/java.security": ""})
        (self.folder / "jdk/conf").symlink_to(self.folder / "settings")
        self.put({"bin": {}})
        (self.folder / "bin/java").symlink_to(self.folder / "jdk/bin/java")
        self.sandboxed(run_by("java"))

    def test_every_jdk_of_the_distribution_has_its_settings(self):
        folders = [str(path) for path in Path("/etc").glob("java*") if path.is_dir()]
        if not folders:
            self.skipTest("no JDK is installed")
        self.sandboxed(run_by("python3", "echo/echo.py", build=["ls", "-d", *folders]))


class Probes(SandboxTest):
    def test_a_toolchain_that_is_broken_in_the_sandbox_gives_no_grade(self):
        self.put({"licence": "", "node/include/node": {}})
        self.script("node/bin/node", f"test -e {self.folder}/licence || {{ echo no licence; exit 1; }}")
        self.put_first("node/bin")
        self.put({"class": {"direct": starter("javascript"), "python": correct(),
                            "script": {**run_by("sh", "-c", "node a.js"), "a.js": ""}}})
        said = self.grade("class", status=3)
        self.assertEqual(self.scores(), {"python": 100})
        for name in "direct", "script":
            self.assertRegex(said, f"{name}: .*node cannot build or run a minimal program in the sandbox.*no licence")

    def test_a_working_toolchain_is_probed_once(self):
        self.box = "none"
        self.put_program("node", f'echo "$1" >>{self.folder}/calls; test "$1" = probe.cjs')
        self.put({"class": {name: run_by("node", "a.js", build=["false"]) for name in ("sa", "sb", "sc")}})
        self.grade("class", "-j", "3")
        self.assertEqual(self.scores(), {"sa": 0, "sb": 0, "sc": 0})
        self.assertEqual((self.folder / "calls").read_text(), "probe.cjs\n")


class GoCache(SandboxTest):
    def test_it_is_filled_once_and_no_build_can_change_it(self):
        """The mock compiler makes a working node only if its cache is as dlab filled it."""
        self.put({"go/VERSION": "go1.24.0", "go/pkg/tool": {}})
        self.script("go/bin/go", """cache=${GOCACHE:-$HOME/.cache/go-build}
            case "$*" in
            "list std") echo fmt net/http | tr ' ' '\\n' ;;
            "build fmt") echo compiled >"$cache/fmt" ;;
            *probe*) cp /bin/true probe ;;
            build) test "$(cat "$cache/fmt")" = compiled && cp echo/echo.py echo/built.py
                echo planted | tee "$cache/fmt" /dlab/go-cache/fmt; exit 0 ;;
            esac""")
        self.put_first("go/bin")
        self.env["XDG_CACHE_HOME"] = str(self.folder / "cache")
        files = run_by("python3", "echo/built.py", build=["go", "build"])
        self.sandboxed(files)
        [entry] = self.folder.glob("cache/dlab/go-*/fmt")
        filled = entry.stat().st_mtime_ns
        self.put({"class": {"sa": files, "sb": files}})
        self.grade("class")
        self.assertEqual(self.scores(), {"sa": 100, "sb": 100})
        self.assertEqual((entry.read_text(), entry.stat().st_mtime_ns), ("compiled\n", filled))


class AppArmor(GradingTest):
    def test_the_advice_installs_a_profile_for_the_dlab_that_printed_it(self):
        self.put({"restricted.c": RESTRICTED, "work": correct(), "it's {my} bin": {}})
        run("cc", "-w", "-shared", "-fPIC", "-o", "restricted.so", "restricted.c", "-ldl", cwd=self.folder)
        own = shutil.copy(DLAB, self.folder / "it's {my} bin")
        said = run(own, "test", "echo", "--box", cwd=self.folder / "work", status=3,
                   env={"LD_PRELOAD": str(self.folder / "restricted.so"), "DLAB_HOME": str(ROOT)})
        write_profile, name, loaded = re.search(
            r"\n +(printf .*) \| sudo tee (\S+)\n +sudo apparmor_parser -r (\S+)\n", said).groups()
        profile = subprocess.check_output(write_profile, shell=True, text=True)
        self.assertEqual(name, loaded)
        self.assertIn(f'"{self.folder}/it\'s \\x7bmy\\x7d bin/dlab" flags=(unconfined) {{ userns, }}', profile)


if __name__ == "__main__":
    main()
