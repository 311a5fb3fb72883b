#!/usr/bin/env python3
"""Repeat lines, read-only folders, and workloads that are named instead of labs."""
import os
import re
import shutil
import subprocess

from harness import DLAB, main
from learner_fixtures import ENV, LearnerTest, WorkspaceTest

# Root could write to read-only folders.
UNPRIVILEGED = ["setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"] if os.getuid() == 0 else []
ECHO = """import os, sys
sys.path.insert(0, os.path.join(os.path.dirname(__file__), ".."))
import dlab
node = dlab.Node()
@node.on("echo")
def echo(msg):
    node.reply(msg, {"type": "echo_ok", "echo": msg["body"]["echo"], %s})
node.run()
"""


class RepeatLine(WorkspaceTest):
    def repeat_line(self, output):
        return re.search(r"repeat +dlab (test .*)", output)[1]

    def test_a_failed_determinism_check_repeats_from_every_view(self):
        (self.work / "echo/echo.py").write_text(ECHO % '"noise": os.urandom(8).hex()')
        for seeds in "", "--seeds 2":
            shutil.rmtree(self.work / ".dlab", ignore_errors=True)
            output = self.dlab(f"test echo -t one --check-determinism -j 1 {seeds}", status=1)
            log = self.dlab(re.search(r"look +dlab (.*)", output)[1].removesuffix(" --steps"))
            self.assertRegex(log, r"failed.*\n +rule +same seed, same run")
            for view in output, log:
                self.assertIn("same seed, same run", self.dlab(self.repeat_line(view), status=1))

    def test_passing_determinism_checks_leave_no_files(self):
        (self.work / "echo/echo.py").write_text(ECHO % "")
        self.dlab("test echo -t one --check-determinism --seeds 2 -j 1")
        self.assertEqual(list((self.work / ".dlab/runs").iterdir()), [])

    def test_the_first_node_is_kept_in_every_view(self):
        (self.work / "echo/echo.py").write_text(ECHO % '**({"echo": "wrong"} if node.node_id == "n0" else {})')
        self.dlab("test echo -t one")
        output = self.dlab("test echo -t one --first 0", status=1)
        for view in output, self.dlab("replay"), self.dlab("shrink"):
            self.assertIn("wrong", self.dlab(self.repeat_line(view), status=1))

    def test_the_sandbox_is_kept_in_every_view(self):
        (self.work / "echo/echo.py").write_text(ECHO % '"echo": "wrong"')
        done = subprocess.run([DLAB, "test", "echo", "-t", "one", "--box"], cwd=self.work, env=ENV, text=True,
                              capture_output=True)
        if done.returncode == 3:
            self.skipTest(done.stderr)
        for view in done.stdout, self.dlab("replay"):
            self.assertIn(" --box", self.repeat_line(view))

    def test_a_stored_image_is_kept(self):
        self.dlab("test echo -t one", status=1)
        self.sql(".dlab/runs/echo.one.sim.1.db", "REPLACE INTO meta VALUES(?, ?)", ("fabric", "docker"),
                 ("image", "a:1"))
        self.assertRegex(self.dlab("replay"), "dlab test echo -t one --fabric docker --seed 1 --image a:1")


class ReadOnlyFolder(LearnerTest):
    def lock(self, *folders):
        for folder in folders:
            folder.chmod(0o555)
            self.addCleanup(folder.chmod, 0o755)

    def check(self, folder):
        temporary = self.top / "tmp"
        prefix = ["env", f"TMPDIR={temporary}", *UNPRIVILEGED]
        self.assertIn("partition", self.dlab("demo cap --plain", prefix=prefix))
        self.assertEqual(list(temporary.iterdir()), [])
        for command in "test echo -t one -- true", "run -f sim -- true":
            self.assertRegex(self.says(command, status=3, prefix=prefix),
                             rf"{re.escape(str(folder))}: Permission denied.*writable folder")

    def setUp(self):
        super().setUp()
        self.work = self.top / "work"
        for folder in self.work, self.top / "tmp":
            folder.mkdir()

    def test_without_a_state_folder(self):
        self.lock(self.work)
        self.check(self.work / ".dlab")

    def test_with_read_only_runs(self):
        (self.work / ".dlab/runs").mkdir(parents=True)
        self.lock(self.work / ".dlab/runs", self.work / ".dlab", self.work)
        self.check(self.work / ".dlab/runs")


class WorkloadNames(WorkspaceTest):
    def test_every_command_that_takes_a_lab_leads_to_it(self):
        (self.work / "kv.scenario").write_text("scenario: 1\nlab: lin-kv\n\ncaption: A crash.\nkill n1\n")
        commands = [f"{name} lin-kv" for name in ("list", "guide", "next", "test", "watch", "hint", "solution", "reset",
                                                  "compare", "quiz", "replay", "shrink", "debug", "export --as json")]
        for command in *commands, "grade . --labs lin-kv", "test --scenario kv.scenario":
            with self.subTest(command):
                self.assertIn("The lab that teaches it is raft-kv", self.says(command, status=2))
        self.assertIn("The lab that teaches it is raft-kv", self.says("demo kv.scenario --plain", status=3))
        self.assertIn("so this is `dlab run raft-kv", self.says("run lin-kv -f sim", status=0))

    def test_the_other_workloads(self):
        for workload, lab in ("g-set", "crdt"), ("pn-counter", "crdt"), ("txn-list-append", "txn"):
            self.assertIn(f"The lab that teaches it is {lab},", self.says(f"list {workload}", status=2))


if __name__ == "__main__":
    main()
