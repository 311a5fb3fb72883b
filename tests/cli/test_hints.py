#!/usr/bin/env python3
"""`dlab hint` follows the rule that a test's last run broke."""
import json
import re
import sys

from class_fixtures import GradingTest
from harness import ROOT, main

# Every ID is the same. While the file "exit" exists, the node exits at its first request.
NODE = b"""import json, os, sys
for line in sys.stdin:
    m = json.loads(line)
    if m["body"]["type"] != "init" and os.path.exists("exit"):
        sys.exit(1)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "id": 7}
    for dest, body in (m["src"], body), ("dlab", {"type": "done"}):
        print(json.dumps({"src": m["dest"], "dest": dest, "body": body}), flush=True)
"""
ON_RULE = "on the broken rule"


class Hints(GradingTest):
    def setUp(self):
        super().setUp()
        labs = {"unique-ids": {"run": [sys.executable, "node.py"]}}
        self.put({"node.py": NODE, "dlab.json": json.dumps({"labs": labs})})

    def titles(self, test, count):
        return [re.search(r", hint (.*)", self.dlab(f"hint unique-ids {test}"))[1] for _ in range(count)]

    def test_a_storm_begins_with_the_rule(self):
        self.assertIn("--rule needs a failed run", self.dlab("hint unique-ids storm --rule", status=2))
        self.dlab("test unique-ids -t storm --seed 1 --no-shrink", status=1)
        self.assertIn("uniqueness: no id is issued twice", self.dlab("hint unique-ids"))
        self.assertEqual(self.titles("storm", 4), [f"2 of 3 {ON_RULE}", f"3 of 3 {ON_RULE}", "1 of 3", "2 of 3"])
        self.assertNotIn(ON_RULE, self.dlab("hint unique-ids storm --level 1"))
        self.assertIn(f"hint 2 of 3 {ON_RULE}", self.dlab("hint unique-ids storm --rule --level 2"))

    def test_a_run_with_its_own_command_counts(self):
        (self.folder / "dlab.json").unlink()
        self.dlab(f"test unique-ids -t storm --seed 1 --no-shrink -- {sys.executable} node.py", status=1)
        self.assertIn(f"storm, hint 1 of 3 {ON_RULE}", self.dlab("hint unique-ids"))

    def test_a_directed_test_continues_an_old_history(self):
        self.put({".dlab/hints.json": '{"unique-ids": {"one-node": 2}}'})
        self.dlab("test unique-ids -t one-node", status=1)
        self.assertEqual(self.titles("one-node", 2), ["3 of 3", f"1 of 3 {ON_RULE}"])
        memory = json.loads((self.folder / ".dlab/hints.json").read_text())
        self.assertEqual(memory, {"_format": 1, "unique-ids": {"one-node": 3, "rule: uniqueness": 1}})

    def test_another_failure_gets_other_hints(self):
        self.put({"exit": ""})
        self.dlab("test unique-ids -t one-node", status=1)
        self.assertIn("stderr", self.dlab("hint unique-ids"))
        (self.folder / "exit").unlink()
        self.dlab("test unique-ids -t one-node", status=1)
        self.assertIn("both occurrences", self.dlab("hint unique-ids --rule"))

    def test_a_hint_on_the_rule_names_its_number(self):
        said = self.dlab("test unique-ids -t one-node", status=1)
        command = re.search(r"dlab guide unique-ids --rule \d+", said)[0]
        self.assertIn(f"`{command}`", self.dlab("hint unique-ids --rule"))

    def test_the_longest_prefix_in_the_lesson_wins(self):
        self.dlab("test unique-ids -t one-node", status=1)
        lesson = "## rule: uniq\n1. short\n\n## rule: other | UNIQUENESS: no\n1. long\n\n## one-node\n1. test\n"
        self.put({"home/stages/01-foundations/unique-ids/hints.md": lesson, "home/core/sdk/python/dlab.py": ""})
        self.env["DLAB_HOME"] = str(self.folder / "home")
        self.assertRegex(self.dlab("hint unique-ids"), r"long\n+`dlab hint unique-ids one-node` continues")
        self.assertRegex(self.dlab("hint unique-ids"), r"test\n+That was the last hint")

    def test_every_heading_names_a_rule(self):
        paths = [*(ROOT / "labs").rglob("*.[ch]"), *(ROOT / "core/judge").rglob("*.[ch]")]
        sources = "".join(path.read_text() for path in paths)
        strings = re.sub(r'"\s+"', "", sources).lower()
        for path in ROOT / "stages/rule-hints.md", *ROOT.glob("stages/*/*/hints.md"):
            for heading, levels in re.findall(r"^## rule: (.*)\n((?:.+\n)*)", path.read_text(), re.M):
                self.assertEqual(re.findall(r"^(\d)\. ", levels, re.M), ["1", "2", "3"], heading)
                for prefix in heading.lower().split(" | "):
                    self.assertTrue(f'"{prefix}' in strings, f"{path}: no rule begins with {prefix}")


if __name__ == "__main__":
    main()
