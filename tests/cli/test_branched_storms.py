#!/usr/bin/env python3
"""Every seventh storm starts from a directed test, and the lab's live checks judge it."""
import json
import sys

from harness import ROOT, Case, main

EVERY = 7


class BranchedStorms(Case):
    def storm(self, lab, node, seed, without="", status=None):
        """Its run. `node` is a path below the repository."""
        self.dlab("test", lab, "-t", "storm", "--seed", seed, "--seeds", 1, "--no-shrink", "--json", "report.json",
                  "--", sys.executable, ROOT / node, env={"DLAB_STORMS_WITHOUT": without}, status=status)
        return json.loads((self.folder / "report.json").read_text())["tests"][0]["runs"][0]

    def first_catch(self, lab, node, without):
        """The first run that fails after the directed test has been interrupted."""
        runs = (self.storm(lab, node, seed, without) for seed in range(EVERY, 30 * EVERY, EVERY))
        return next(run for run in runs if run["verdict"] == "failed" and run["phase"]["id"] == "faults")

    def test_the_tests_take_turns_and_one_can_be_left_out(self):
        reference = "solutions/raft/python/raft.py"
        first, second = (self.storm("raft", reference, seed, status=0) for seed in (EVERY, 2 * EVERY))
        self.assertNotEqual(first["variant"]["id"], second["variant"]["id"])
        self.assertIn("faults", [phase["id"] for phase in first["phases"]])
        self.assertEqual(first["measures"], [])
        other = self.storm("raft", reference, EVERY, without=first["variant"]["id"], status=0)
        self.assertEqual(other["variant"], second["variant"])

    def test_repeated_requests_catch_a_node_without_its_own_test(self):
        run = self.first_catch("kafka", "tests/wrong/kafka/drops_equal_message.py", "producer-retry")
        self.assertEqual(run["kind"], "safety")
        self.assertNotIn("no client had sent it", run["seen"])

    def test_a_failure_can_be_repeated_forked_and_shrunk(self):
        node = "tests/wrong/shard/drops_repeated_put.py"
        run = self.first_catch("shard", node, "")
        self.assertEqual(self.storm("shard", node, run["seed"])["hash"], run["hash"])
        fork = self.dlab("run", "--from", run["file"], "--at", "0", typed="go 60s\n", status=None)
        self.assertIn("The test failed", fork)
        self.assertIn(run["rule"], fork)
        self.assertIn(run["rule"], self.dlab("shrink", run["file"]))

    def test_a_violation_that_the_lesson_allows_fails_nothing(self):
        """A test of `generals` has too few loyal nodes for agreement."""
        for seed in range(EVERY, 10 * EVERY, EVERY):
            run = self.storm("generals", "solutions/generals/python/generals.py", seed, status=0)
            self.assertEqual((run["verdict"], run.get("skipped", [])), ("passed", []))

    def test_a_storm_of_an_early_part_needs_no_later_one(self):
        for seed in range(EVERY, 8 * EVERY, EVERY):
            run = self.storm("quorum", "tests/right/quorum/starter_delete.py", seed, status=0)
            self.assertRegex(run["variant"]["id"], "^(enough|siblings)")

    def test_a_reply_that_the_test_takes_back_is_not_held_against_the_node(self):
        """`count-restart` empties a file that the node has just rewritten, as a crash inside that step would."""
        for seed in 1008, 1057:
            run = self.storm("lamport", "tests/right/lamport/two_slots.py", seed, status=0)
            self.assertEqual(run["variant"]["id"], "count-restart")


main()
