#!/usr/bin/env python3
"""A verdict states only what its run shows, and does not blame a step that the run leaves open."""
import json
import sys

from class_fixtures import GradingTest
from harness import ROOT, main

# Two transactions append to both keys, and a read then lacks the first one's append to key 1.
WRITES = [[["append", 1, 1], ["append", 2, 1]], [["append", 1, 2], ["append", 2, 2]]]
READS = [["r", 1, None], ["r", 2, None]]
LISTS = {1: [2], 2: [1, 2]}
LOSES_APPEND = f"""import json, sys
for line in sys.stdin:
    m = json.loads(line)
    txn = [[f, key, {LISTS}[key] if f == "r" else value] for f, key, value in m["body"].get("txn", [])]
    body = dict(type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"], txn=txn)
    for dest, body in (m["src"], body), ("dlab", dict(type="done")):
        print(json.dumps(dict(src=m["dest"], dest=dest, body=body)), flush=True)
"""


def restart(node):
    return [f"kill {node}", "go 100", f"start {node}", "go 100"]


class VerdictCauses(GradingTest):
    stderr = None

    def fail_test(self, node, *words):
        text = self.dlab("test", *words, "--no-shrink", "-j", 1, "--json", "out.json", "--", sys.executable, node,
                         status=1)
        return text.unwrapped, json.loads((self.folder / "out.json").read_text())["tests"][0]["runs"][-1]

    def fail_steps(self, lab, node, nodes, steps):
        self.put({"steps.scenario": "\n".join(["scenario: 1", f"lab: {lab}", f"nodes: {nodes}", *steps, ""])})
        return self.fail_test(node, "--scenario", "steps.scenario")

    def test_an_unread_append_is_not_said_to_follow(self):
        self.put({"node.py": LOSES_APPEND})
        steps = ["n1 txn txn=" + json.dumps(txn, separators=(",", ":")) for txn in [*WRITES, READS]]
        _, run = self.fail_steps("txn", "node.py", 1, steps)
        self.assertRegex(run["seen"], r"ww: a read of key 1 has T\d's 2 but lacks T\d's 1")
        self.assertRegex(run["seen"], r"ww: in key 2, T\d's 2 follows T\d's 1")
        self.assertIn("came later or was lost", run["hint"])

    def test_an_unread_append_in_a_history_file(self):
        answers = [*WRITES, [["r", key, values] for key, values in LISTS.items()]]
        self.put({"history.json": "".join(
            json.dumps({"process": process, "type": kind, "f": "txn", "value": value}) + "\n"
            for process, (request, answer) in enumerate(zip([*WRITES, READS], answers))
            for kind, value in (("invoke", request), ("ok", answer)))})
        text = self.dlab("check", "history.json", "-c", "read-uncommitted", status=1).unwrapped
        self.assertRegex(text, r"a read of key 1 has T\d's 2 but lacks T\d's 1")
        self.assertRegex(text, r"in key 2, T\d's 1 precedes T\d's 2")

    def test_a_receipt_after_a_restart_does_not_hide_the_restart(self):
        steps = ["n1 receive time=50", *restart("n1"), "n1 receive time=3"]
        text, _ = self.fail_steps("lamport", ROOT / "tests/wrong/lamport/clock_in_memory.py", 1, steps)
        self.assertIn("save every change to its clock", text)
        self.assertNotIn("receive rule", text)

    def test_two_kinds_of_crash_leave_the_cause_open(self):
        node = ROOT / "tests/wrong/exactly-once/counts_from_one_again.py"
        steps = ["n2 add delta=1", "n2 add delta=2", *restart("n1"), *restart("n2"),
                 "n2 add delta=10", "n2 add delta=20", "n1 read"]
        text, run = self.fail_steps("exactly-once", node, 2, steps)
        self.assertRegex(text, r"--rule 1\b")
        self.assertIn("the sum does not show which add", run["hint"])

    def test_copies_of_answered_requests(self):
        """The storm delivers old requests again. This node answers each copy once, but executes some again."""
        node = ROOT / "tests/wrong/raft-kv/knows_the_last_seq_only.py"
        _, run = self.fail_test(node, "raft-kv", "-t", "storm", "--seed", 1, "--seeds", 1)
        self.assertRegex(run["seen"], r"A copy of the write of \d+ arrived at")
        self.assertIn("was that copy executed again?", run["hint"])
        self.assertNotIn("already had a reply", json.dumps(run["notices"]))


if __name__ == "__main__":
    main()
