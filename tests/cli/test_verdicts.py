#!/usr/bin/env python3
"""A verdict names the faults that a failure depends on, and a lab with a safety violation is never shown as passed."""
import json
import re
import sys

from class_fixtures import GradingTest, starter
from harness import ROOT, main

# Issues IDs from a counter in memory, so a restart repeats them. While the file "always" exists, all IDs are equal.
# With "wraps", the counter also wraps around. With "twice", each reply is sent twice.
NODE = b"""import json, os, sys
count = 0
for line in sys.stdin:
    m = json.loads(line)
    count += not os.path.exists("always")
    count %= 60 if os.path.exists("wraps") else 10**9
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "id": f"{m['dest']}-{count}"}
    copies = 2 if os.path.exists("twice") and m["body"]["type"] != "init" else 1
    for dest, body in *[(m["src"], body)] * copies, ("dlab", {"type": "done"}):
        print(json.dumps({"src": m["dest"], "dest": dest, "body": body}), flush=True)
"""
HEAD = "scenario: 1\nlab: unique-ids\nrate: 100\n"
CALM = HEAD + "nodes: 1\npoints: 90\ngo 200\n"
RESTART = HEAD + ("nodes: 2\npoints: 10\ngo 100\nloss nodes > nodes 20%\ncut n1 | n2\npause n1\ngo 100\n"
                  "resume n1\nheal\nkill n2\ngo 100\nstart n2\ngo 300\n")


class Verdicts(GradingTest):
    stderr = None

    def setUp(self):
        super().setUp()
        self.put({"node.py": NODE, "crash.scenario": RESTART, "calm.scenario": CALM})

    def fail_scenario(self, *words):
        text = self.dlab("test", "--scenario", "crash.scenario", "--json", "out.json", "--html", "out.html", "-v",
                         *words, "--", sys.executable, "-S", "node.py", status=1)
        return text, json.loads((self.folder / "out.json").read_text())

    def test_only_the_restart_is_needed(self):
        text, report = self.fail_scenario()
        found = report["tests"][0]["depends_on"]
        self.assertEqual((found["kept"], found["minimal"], len(found["faults"])), (1, True, 1))
        self.assertGreaterEqual(found["injected"], 4)
        self.assertRegex(found["faults"][0], r"^n2 crashed at 0\.2\d+ s and restarted at 0\.3\d+ s$")
        self.assertTrue(report["safety_violation"])
        self.assertEqual(report["tests"][0]["runs"][0]["kind"], "safety")
        for output in text, (self.folder / "out.html").read_text():
            self.assertIn(found["faults"][0], output)
            self.assertNotIn("The lab is not passed", output)  # a scenario records no progress
        self.assertEqual(self.fail_scenario("--seeds", "2", "-j", "2")[1]["tests"][0]["depends_on"], found)

    def test_a_failure_that_needs_no_fault(self):
        self.put({"always": ""})
        text, report = self.fail_scenario()
        self.assertIn("the failure needs no fault", text)
        self.assertEqual(report["tests"][0]["depends_on"]["faults"], [])

    def test_later_violations_of_the_rule_do_not_count(self):
        self.put({"wraps": "", "crash.scenario": RESTART + "kill n1\ngo 100\nstart n1\ngo 2000\n"})
        text, report = self.fail_scenario()
        found = report["tests"][0]["depends_on"]
        self.assertEqual((found["kept"], len(found["faults"])), (1, 1), text)
        self.assertRegex(found["faults"][0], r"^n2 crashed at 0\.2")
        self.assertRegex(found["text"], r"the same rule is broken in another failure$")
        shrunk = self.dlab("shrink", report["tests"][0]["runs"][0]["file"])
        self.assertRegex(shrunk, r"0\.2\d+ s  n2 was killed")
        self.assertNotIn("n1 was killed", shrunk)

    def test_warnings_tell_duplicate_from_late_replies(self):
        self.put({"twice": ""})
        text = self.dlab("test", "--scenario", "calm.scenario", "-v", "--", sys.executable, "-S", "node.py")
        self.assertRegex(text, r"n1 answered generate again at \S+ s: c\d already had a reply to msg_id 1 from \S+ s "
                               r"\(the first of \d\d+ duplicate replies\)")
        text = self.dlab("test", "vr", "-t", "view-partition", "-v",
                         "--", sys.executable, ROOT / "solutions/vr/python/vr.py")
        self.assertRegex(text,
                         r"after the client's deadline: c\d+ sent it at \S+ s and waited for (\d{1,3} ms|[\d.]+ s)")
        self.assertNotIn("duplicate", text)

    def test_a_failed_storm_mentions_duplicate_replies(self):
        self.put({"twice": "", "always": ""})
        text = self.dlab("test", "unique-ids", "-t", "storm", "--seed", 1, "--", sys.executable, "-S", "node.py",
                         status=1)
        self.assertIn("already had a reply", text.unwrapped)

    def test_the_search_can_be_turned_off(self):
        self.assertNotIn("depends_on", self.fail_scenario("--no-shrink")[1]["tests"][0])
        self.env["DLAB_NO_SHRINK"] = "1"
        self.assertNotIn("depends_on", self.fail_scenario()[1]["tests"][0])

    def test_a_reduced_run_does_not_fail_the_shard_reference(self):
        self.dlab("test", "shard", "-t", "range-scan", "--skip", "0-40,500-", "--", sys.executable,
                  ROOT / "solutions/shard/python/shard.py")

    def test_a_violation_stays_until_its_seed_passes(self):
        def lab():
            found = json.loads(self.dlab("list", "unique-ids", "--json"))["labs"][0]
            return found["safety_violation"], found["tests"][0]["passed"], found["earned"] > 0

        self.put({"dlab.json": json.dumps({"labs": {"unique-ids": {"run": [sys.executable, "node.py"]}}})})
        test = ["test", "unique-ids", "-t", "one-node"]
        self.dlab(*test)
        self.assertEqual(lab(), (False, True, True))
        self.put({"always": ""})
        self.assertIn("The lab is not passed", self.dlab(*test, "--seed", "7", status=1))
        (self.folder / "always").unlink()
        command = "dlab test unique-ids -t one-node --fabric sim --seed 7"
        self.assertIn(command, self.dlab(*test))
        self.assertEqual(lab(), (True, False, False))
        self.assertIn(command, self.dlab("next"))
        self.assertIn("not passed: safety violation in one-node", self.dlab("list"))
        self.assertNotIn("not passed", self.dlab(*command.split()[1:]))
        self.assertEqual(lab(), (False, True, True))

    def test_silence_is_reported_with_the_time_limit_of_the_request(self):
        self.put({"node.py": NODE.replace(b'"init" else 1', b'"init" else int(m["body"]["type"] == "init")')})
        text = self.dlab("test", "tracing", "-t", "context-propagate", "--no-shrink", "--", sys.executable, "node.py",
                         status=1)
        self.assertIn("did not answer work within 10.0 s", text)

    def test_a_repeated_measure_has_one_line(self):
        text = self.dlab("test", "cap", "-t", "quorum-slow", "-v", "--seed", "1", "--json", "out.json",
                         "--", sys.executable, ROOT / "solutions/cap/python/cap.py")
        measures = json.loads((self.folder / "out.json").read_text())["tests"][0]["runs"][0]["measures"]
        values = [f"{m['value']:g}" for m in measures
                  if m["what"] == "requests judged" and m.get("phase") == "partial-write"]
        self.assertGreater(len(values), 1)
        self.assertEqual([line.strip() for line in text.splitlines()
                          if "requests checked" in line and "partial-write" in line],
                         ["requests checked " + ", then ".join(values) + ", in phase partial-write"])

    def test_a_wait_that_was_given_up_is_not_shown_as_a_time(self):
        text = self.dlab("test", "raft", "-t", "log-backup", "--", sys.executable,
                         ROOT / "tests/wrong/raft/backs_up_one_by_one.py", status=1, env={"DLAB_RERUN": "0"})
        self.assertNotIn("time to catch up", text)
        applied, needed = re.search(r"entries applied when the time was up (\d+) \(>= (\d+)\)", text).groups()
        self.assertLess(int(applied), int(needed))

    def test_a_rubric_caps_the_score(self):
        def score(**rubric):
            self.put({"grade.json": json.dumps(rubric)})
            self.assertIn("safety violation in unique-ids/crash", self.grade(*words, labs=""))
            return self.scores()["student"]

        words = ["class", "--scenario", "calm.scenario", "--scenario", "crash.scenario"]
        self.put({"class/student": {**starter("python"), "unique-ids/unique-ids.py": NODE}})
        self.assertEqual(score(safety_cap={"raft": 10}), 90)
        self.assertIn("n2 crashed at", self.output("students/student/index.html"))
        self.assertRegex(self.output("students/student/index.html"), r"What each node did.*\nn2  \[ .* \] ▶ .* ◀\n")
        self.assertEqual(score(safety_cap={"unique-ids": 60}, labs={"unique-ids": 50}), 30)
        self.assertEqual(score(safety_cap=60, late={"off_a_day": 50, "days": {"student": 1}}), 30)
        results = json.loads(self.output("students/student/results.json"))
        self.assertEqual(sum(test["score"] for test in results["tests"]), 30)
        self.assertRegex(results["output"], "(?s)Not passed.*deducts 30 points.*30 of the 60 points")
        self.assertIn("safety cap: 30 points", self.output("index.html"))
        for cap in 101, {"raft": -1}, {"no-such-lab": 5}:
            self.put({"grade.json": json.dumps({"safety_cap": cap})})
            self.assertIn("safety_cap", self.grade(*words, labs="", status=2))


if __name__ == "__main__":
    main()
