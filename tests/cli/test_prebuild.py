#!/usr/bin/env python3
"""The lesson screen fills Go's cache at low priority, and builds nothing of the workspace until it is asked to."""
import os
import signal
from pathlib import Path

from harness import DLAB, ROOT, main
from learner_fixtures import LearnerTest
from tmux_terminal import Terminal

BUILD_TOOLS = {"c": "make", "go": "go", "java": "make", "rust": "cargo"}
RECORDING_TOOL = """#!/bin/sh
echo "$(pwd -P) $1" >>"$TOP/calls"
[ ! -e dlab.json ] || { echo "built the workspace"; exit 1; }
"""
# The first build has a child that ignores SIGINT. A later build fails, and says whether that child is still there.
SLOW_TOOL = """#!/bin/sh
cd "$TOP/tools"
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
    def open_lesson(self, language, script):
        tool = self.top / "tools" / BUILD_TOOLS[language]
        tool.parent.mkdir(exist_ok=True)
        tool.write_text(script.replace("$TOP", str(self.top)))
        tool.chmod(0o755)
        self.dlab(f"new {self.top / language} --lang {language} --main-path")
        terminal = Terminal(self.top / f"{language}.socket")
        self.addCleanup(terminal.close)
        terminal.start(self.top / language, ["env", f"PATH={self.top}/tools:{os.environ['PATH']}", DLAB])
        terminal.wait("e edit")
        return terminal

    def begin_slow_build(self):
        terminal, child = self.open_lesson("go", SLOW_TOOL), self.top / "child"
        terminal.wait(lambda _: child.exists(), "the build")
        return terminal, int(child.read_text())

    def test_the_workspace_is_built_only_on_request(self):
        calls, sdk = self.top / "calls", (ROOT / "core/sdk/go").resolve()
        for language in BUILD_TOOLS:
            with self.subTest(language):
                calls.write_text("")
                expected = f"{sdk} build\n{sdk} vet\n" if language == "go" else ""
                terminal = self.open_lesson(language, RECORDING_TOOL)
                terminal.wait(lambda _: len(calls.read_text()) >= len(expected), "the SDK's build")
                terminal.press("BTab")
                terminal.wait("Saving runs the tests, and so does t")
                terminal.settle()
                self.assertEqual(calls.read_text(), expected)
                terminal.press("t")
                terminal.wait("built the workspace")

    def test_a_save_ends_it_first(self):
        terminal, child = self.begin_slow_build()
        self.assertGreaterEqual(os.getpriority(os.PRIO_PROCESS, child), 10)
        (self.top / "go/echo/main.go").write_text("")
        self.assertIn("second build: alone", terminal.wait("second build").text)

    def test_another_command_does_not_wait_for_it(self):
        self.begin_slow_build()
        self.work, self.env = self.top / "go", {**self.env, "PATH": f"{self.top}/tools:{os.environ['PATH']}"}
        self.assertIn("second build: overlaps", self.dlab("test echo", status=1))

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
