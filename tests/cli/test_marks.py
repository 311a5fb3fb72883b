#!/usr/bin/env python3
"""Marks show how far a failing run got, and change nothing else."""
import json
import sys

from harness import ROOT, Case, main

sys.path.insert(1, str(ROOT / "tests/labs"))
import walk_files  # noqa: E402
import walk_sizes  # noqa: E402

STARTER, NODES = walk_files.read("raft")


class Marks(Case):
    def setUp(self):
        super().setUp()
        self.dlab("new work --lang python")
        self.work = self.folder / "work"

    def agree(self, source, status=1):
        """The output of log-agree, and its run."""
        (self.work / "raft/raft.py").write_text(source)
        said = self.says("test raft -t log-agree --no-shrink --json report.json", status=status)
        return said, json.loads((self.work / "report.json").read_text())["tests"][0]["runs"][0]

    def test_a_failure_names_its_last_mark_and_hints_at_the_next(self):
        said, run = self.agree(NODES["2-log.1"])
        self.assertIn("mark 1 of 4, sent: the leader sends an entry", said)
        self.assertIn("0 of 2 points", said)
        self.assertEqual([(mark["id"], mark["reached"]) for mark in run["marks"]],
                         [("sent", True), ("stored", False), ("applied", False), ("replied", False)])
        self.assertIn("Does a follower's log grow", self.says("hint raft log-agree --level 1"))
        self.assertIn("What does it carry?", self.says("hint raft log-agree/sent --level 1"))

    def test_a_run_without_a_mark_mentions_none(self):
        said, run = self.agree(NODES["1-elect"])
        self.assertNotIn("mark ", said)
        self.assertFalse(any(mark["reached"] for mark in run["marks"]))

    def test_a_node_with_other_field_names_reaches_the_same_marks_and_passes(self):
        said, run = self.agree(NODES["2-log.3"].replace('"entries"', '"batch"'))
        self.assertIn("mark 3 of 4, applied", said)
        self.assertTrue(run["marks"][0]["reached"])
        self.assertNotIn("marks", self.agree(NODES["2-log"].replace('"entries"', '"batch"'), status=0)[1])

    def test_a_wrong_reply_does_not_reach_its_mark(self):
        _, run = self.agree(NODES["2-log.4"].replace('"digest": ', '"digest": 1 + '))
        self.assertEqual([mark["reached"] for mark in run["marks"]], [True, True, True, False])

    def test_a_node_that_cannot_start_reaches_none(self):
        (self.work / "raft/raft.py").write_text("raise SystemExit(1)")
        self.assertNotIn("mark ", self.says("test raft -t log-agree -t snap-bounded --no-shrink", status=1))

    def test_the_list_shows_them(self):
        self.assertIn("mark stored: a follower stores entries", self.says("list raft"))

    def test_a_wrong_size_and_a_long_step_are_found(self):
        guide = next(ROOT.glob("stages/*/raft/guide.md")).read_text()
        self.assertEqual(list(walk_sizes.problems_of_lab("raft", guide)), [])
        outdated = guide.replace("**Size.** About ", "**Size.** About 1", 1)
        self.assertTrue(list(walk_sizes.problems_of_lab("raft", outdated)))
        without_steps = {name: source for name, source in NODES.items() if not name.startswith("2-log.")}
        self.assertRegex(next(walk_sizes.long_gaps("raft", STARTER, without_steps)), r"part log needs 1\d\d lines")


main()
