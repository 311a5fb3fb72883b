#!/usr/bin/env python3
"""Today's SDKs and those of each supported release get their language's fast start, in the sandbox and outside it."""
import json
import shutil
import sys
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import ROOT, SOAK, SUPPORTED_RELEASES, Case, main, run
import workspace

TODAY = "today"
FIRST_HOSTED_STORM = 6
LOGS_COMPILING = """import os, sys
sys.addaudithook(lambda event, words: event == "compile" and os.write(2, f"compiles {words[1]}\\n".encode()))
"""
SETS_WITH_A_FIXED_ORDER = """
ONE, TWO, LISTED = {"a"}, {"a", "b"}, set(["a", "b", "c"])
def is_known(word):
    return word in {"a", "b", "c"} and [letter for letter in {"a"}]
"""


def with_distinct_sdks(language):
    """One release for each version of the language's SDK, and then today's."""
    def version(release):
        return run("git", "-C", ROOT, "rev-parse", f"{release}:core/sdk/{language}", status=None).stdout

    distinct = {version(release): release for release in SUPPORTED_RELEASES}.values() if shutil.which("git") else ()
    return *distinct, TODAY


class FastStarts(Case):
    env = {"CFLAGS": "-O0", "PYTHONDONTWRITEBYTECODE": "1"}

    def tree_of(self, release):
        if release == TODAY:
            return ROOT
        archive = self.folder / "release.tar"
        if not shutil.which("git") or run("git", "-C", ROOT, "archive", "-o", archive, release, "core/sdk",
                                          "solutions/echo", status=None).returncode:
            self.skipTest("the git history is not available")
        shutil.unpack_archive(archive, self.folder / release)
        return self.folder / release

    def enter_workspace(self, language, release):
        """It has that release's SDK and its solution of `echo`."""
        if not all(map(shutil.which, workspace.TOOLS.get(language, ()))):
            self.skipTest(f"{language} is not installed")
        tree = self.tree_of(release)
        self.work = self.folder / f"{language}-{release}"
        self.dlab("new", self.work, "--lang", language, cwd=self.folder)
        sdk, lab = ("src/main/java/dlab", "src/main/java/echo") if language == "java" else (".", "echo")
        for source, target in ("core/sdk", sdk), ("solutions/echo", lab):
            shutil.copytree(tree / source / language, self.work / target, dirs_exist_ok=True,
                            ignore=shutil.ignore_patterns("__pycache__"))

    def assert_starts_by(self, method, options):
        """Returns the last run."""
        done = self.dlab(f"test echo {options} -j 1 --keep --json report.json", status=None)
        if "the sandbox" in done or "user namespaces" in done:
            self.skipTest("the sandbox is unavailable")
        self.assertEqual(done.returncode, 0, done)
        last = json.loads((self.work / "report.json").read_text())["tests"][0]["runs"][-1]
        self.assertEqual(last["starts"]["method"], method, last["starts"])
        self.assertNotIn("fallback", last["starts"])
        return last

    def compiled_by(self, method, options):
        """The files that the nodes of the last run compiled."""
        log = self.dlab("replay", self.assert_starts_by(method, options)["file"], "--raw")
        return {Path(line).name for line in log.splitlines() if "compiles /" in line}

    def prepend(self, lines):
        node = self.work / "echo/echo.py"
        node.write_text(lines + node.read_text())

    def test_python(self):
        for release in with_distinct_sdks("python"):
            with self.subTest(release):
                self.enter_workspace("python", release)
                self.prepend(LOGS_COMPILING)
                self.assertEqual(self.compiled_by("checkpoint", "-t three-nodes -n 14"), set())
                self.assertEqual(self.compiled_by("snapshot", "-t one -n 2 --box"), set())

    def test_only_a_set_whose_order_could_change_is_compiled_again(self):
        self.enter_workspace("python", TODAY)
        (self.work / "echo/fixed.py").write_text(SETS_WITH_A_FIXED_ORDER)
        (self.work / "echo/iterates.py").write_text("def letters():\n    return [x for x in {'a', 'b'}]\n")
        self.prepend(LOGS_COMPILING + "import fixed, iterates\n")
        self.assertEqual(self.compiled_by("snapshot", "-t one -n 2 --box"), {"iterates.py"})

    def test_c(self):
        for release in with_distinct_sdks("c"):
            with self.subTest(release):
                self.enter_workspace("c", release)
                self.assert_starts_by("checkpoint", "-t one -n 8")

    def check_hosts(self, language):
        for release in with_distinct_sdks(language):
            with self.subTest(release):
                self.enter_workspace(language, release)
                self.assert_starts_by("host", "-t one -n 3")
                if SOAK or release == TODAY:  # the cold storms before it are slow
                    self.assert_starts_by("host", f"-t storm -n {FIRST_HOSTED_STORM} --box")

    def test_javascript(self):
        self.check_hosts("javascript")

    def test_java(self):
        self.check_hosts("java")


if __name__ == "__main__":
    main()
