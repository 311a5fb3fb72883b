#!/usr/bin/env python3
"""The lesson screen builds a new lab at low priority, and that build gives way to everything else."""
import os
import shutil
import signal
from pathlib import Path

from harness import DLAB, main
from learner_fixtures import LearnerTest
from tmux_terminal import Terminal

# The build tool, the compiler and the product.
LANGUAGES = {
    "c": ("make", "cc", "bin/echo"),
    "go": ("go", "go", "bin/echo"),
    "java": ("make", "javac", "bin/java/echo/echo/Main.class"),
    "rust": ("cargo", "cargo", "target/debug/echo"),
}
# The first build has a child that ignores SIGINT. A later build fails, and says whether that child is still there.
SLOW_TOOL = """#!/bin/sh
if [ -e ../child ]; then
    kill -0 "$(cat ../child)" 2>/dev/null && echo "second build: overlaps" || echo "second build: alone"
    exit 1
fi
sleep 300 &
echo $! >../new && mv ../new ../child
wait
"""


def parent_of(pid):
    return int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])


class Prebuild(LearnerTest):
    def open_lesson(self, language):
        self.dlab(f"new {self.top / language} --lang {language} --main-path")
        terminal = Terminal(self.top / f"{language}.socket")
        self.addCleanup(terminal.close)
        terminal.start(self.top / language, ["env", f"PATH={self.top}/tools:{os.environ['PATH']}", DLAB])
        terminal.wait("e edit")
        return terminal

    def begin_slow_build(self):
        tool, child = self.top / "tools/make", self.top / "child"
        tool.parent.mkdir()
        tool.write_text(SLOW_TOOL)
        tool.chmod(0o755)
        terminal = self.open_lesson("c")
        terminal.wait(lambda _: child.exists(), "the build")
        return terminal, int(child.read_text())

    def test_every_compiled_starter_is_built_and_not_tested(self):
        for language in LANGUAGES if os.environ.get("DLAB_SOAK") else ["c"]:
            tool, compiler, product = LANGUAGES[language]
            with self.subTest(language):
                if not (shutil.which(tool) and shutil.which(compiler)):
                    self.skipTest(f"{compiler} is not installed")
                terminal, work = self.open_lesson(language), self.top / language
                terminal.wait(lambda _: (work / product).exists(), product, seconds=900)
                terminal.press("BTab")
                terminal.wait("Saving runs the tests, and so does t")
                self.assertEqual(list(work.glob(".dlab/runs/*")), [])

    def test_a_save_ends_it_first(self):
        terminal, child = self.begin_slow_build()
        self.assertGreaterEqual(os.getpriority(os.PRIO_PROCESS, child), 10)
        (self.top / "c/echo/echo.c").write_text("")
        self.assertIn("second build: alone", terminal.wait("second build").text)

    def test_another_command_does_not_wait_for_it(self):
        self.begin_slow_build()
        self.work, self.env = self.top / "c", {**self.env, "PATH": f"{self.top}/tools:{os.environ['PATH']}"}
        self.assertIn("second build: alone", self.dlab("test echo", status=1))

    def test_quitting_leaves_no_process(self):
        terminal, child = self.begin_slow_build()
        terminal.press("Q")
        terminal.wait("status=0")
        self.assertFalse(Path(f"/proc/{child}").exists())

    def test_a_killed_dashboard_leaves_no_process(self):
        terminal, child = self.begin_slow_build()
        prebuild = parent_of(parent_of(child))
        os.kill(parent_of(prebuild), signal.SIGKILL)
        terminal.wait(lambda _: not Path(f"/proc/{child}").exists(), "the end of the build")


if __name__ == "__main__":
    main()
