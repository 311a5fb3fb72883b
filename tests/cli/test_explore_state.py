#!/usr/bin/env python3
"""`dlab explore` resumes its saved search, records no points, and refuses bad arguments."""
import json
import os
import signal
import subprocess
import sys

from explore_fixtures import COMMAND, CORRECT, IDS, ExploreTest
from harness import DLAB, ROOT, main
from learner_fixtures import ENV, WorkspaceTest
from waiting import poll


class Resuming(ExploreTest):
    def setUp(self):
        super().setUp()
        self.write_node(CORRECT)

    def test_after_the_time_limit(self):
        self.assertIn("incomplete: 1 of 24 schedules", self.one_more_run())
        (self.work / "notes.log").write_text("no part of the node")
        self.assertRegex(self.one_more_run(), "Resuming .* incomplete: 2 of 24 schedules")
        self.assertIn("incomplete: 1 of 24", self.one_more_run("--seed 2"))
        self.assertIn("depth 1 complete: all 24 schedules", self.says(f"explore {IDS} --depth 1 {COMMAND}"))
        self.assertIn("incomplete: 1 of 24", self.one_more_run("--restart"))

    def test_after_ctrl_c(self):
        with subprocess.Popen([DLAB, "explore", "unique-ids", "-j", "2", *COMMAND.split()], cwd=self.work, env=ENV,
                              stdout=subprocess.PIPE, text=True, start_new_session=True) as search:
            poll(self.state_files)
            os.killpg(search.pid, signal.SIGINT)
            output = search.communicate(timeout=120)[0]
        self.assertEqual(search.returncode, -signal.SIGINT)
        self.assertIn("Run the same command again to continue", output)
        self.assertIn("Resuming", self.one_more_run())

    def test_a_changed_module_starts_over(self):
        self.one_more_run()
        self.write_node("starts + 0")
        self.assertRegex(self.one_more_run(), "The node has changed .* incomplete: 1 of 24")

    def test_a_damaged_file_is_kept_and_named(self):
        self.one_more_run()
        [path] = self.state_files()
        saved = json.loads(path.read_text())
        for text, reason in (("{", ""), ("[]", "is missing"), (json.dumps({**saved, "singles": 24}), "checksum"),
                             (json.dumps({**saved, "format": 2}), "newer")):
            path.write_text(text)
            self.assertRegex(self.says(f"explore {IDS} {COMMAND}", 2),
                             f"cannot resume from .*{path.name}.*--restart.*{reason}")
            self.assertEqual(path.read_text(), text)
        self.assertIn("1 of 24", self.one_more_run("--restart"))


class Arguments(ExploreTest):
    def test_bad_arguments(self):
        for words, message in (
                ("", "name the lab to explore"), ("eco", "echo"), ("echo raft", "only one lab"),
                ("sockets", "byte streams"),
                *((f"echo --for={text}", "takes a duration") for text in ("10", "0s", "-1m", "nanh", "1e3s", "9999h")),
                ("echo --depth 3", "from 1 to 2"), ("echo -j 0", "from 1 to"), ("echo --skip 1", "requires --schedule"),
                ("echo --schedule storm --for 1s", "cannot be combined"), ("echo --schedule one", "no workload"),
                ("echo --schedule storm,lose", "expected a fault"), ("echo -- ./missing", "missing")):
            with self.subTest(words):
                self.assertIn(message, self.says(f"explore {words}", 2))

    def test_a_node_that_does_not_start(self):
        self.assertRegex(self.says("explore echo -j 1 -- false", 1), "answers init .* The search did not start")

    def test_completion_and_help(self):
        self.assertIn("--no-storms", self.dlab("help explore"))
        self.assertIn("explore --depth", self.dlab("completion bash"))


class InWorkspace(WorkspaceTest):
    def test_it_records_no_points(self):
        self.set_entry("echo", {"run": [sys.executable, str(ROOT / "solutions/echo/python/echo.py")]})
        before = self.labs()["echo"]
        self.assertRegex(self.says("explore -j 1 --for 0.001s"), "^echo: .* No failure found")
        self.assertEqual(self.labs()["echo"], before)


if __name__ == "__main__":
    main()
