#!/usr/bin/env python3
"""The events that the verdicts of some wrong nodes show must be those in tests/golden/decisive-steps.txt.

That file records what dlab chooses today, which is not always the best choice, so that a change to the rules in
core/verdict/decisive_step.c shows its effects. The nodes are cheap to run, and between them depend on nearly every `if`
there. To add one, append its name to the file and run `make golden`. Its seed must repeat its run, which rules out a
node that writes after "done"."""
import json
import os
import re
import sys

from harness import ROOT, Case, main

sys.path.insert(0, str(ROOT / "tests/labs"))
from disguises import header
from recorded_seeds import seed_of

GOLDEN = ROOT / "tests/golden/decisive-steps.txt"


class DecisiveSteps(Case):
    maxDiff = None

    def story_of(self, name):
        node = ROOT / f"tests/wrong/{name}.py"
        self.dlab("test", node.parent.name, "-t", header(node, "test").split()[0], "--seed", seed_of(node),
                  "--seeds", 1, "-j", 1, "--no-shrink", "--json", "out.json", "--", sys.executable, node, status=1)
        return json.loads((self.work / "out.json").read_text())["tests"][0]["runs"][0]["explanation"]["story"]

    def entry_of(self, name):
        story = self.story_of(name)
        decisive = [" ".join(f"{line['seq']} {line['text']}".split()) for line in story if line.get("decisive")]
        shown = " ".join(str(line["seq"]) for line in story)
        return f"{name}\n  decisive: {''.join(decisive)[:100].rstrip() or 'none'}\n  shown: {shown}\n"

    def test_the_same_events_are_chosen(self):
        expected = GOLDEN.read_text()
        names = re.findall(r"^\S+", expected, re.M)
        self.assertTrue(names)
        actual = "".join(map(self.entry_of, sorted(names)))
        if os.environ.get("GOLDEN") == "write":
            GOLDEN.write_text(actual)
        else:
            self.assertEqual(expected, actual, "if that is intended, run `make golden`")


if __name__ == "__main__":
    main()
