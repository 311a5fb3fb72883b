#!/usr/bin/env python3
"""The capstone's worked example passes its scenario, and fails it with each of four bugs."""
import os
import re
import shutil
import subprocess
import textwrap
from pathlib import Path

from harness import DLAB, ROOT, Case, main

EXAMPLE = ROOT / "stages/08-real-world/capstone"
NODE = "tickets/solution/python/tickets.py"
BUGS = {
    "if ledger:": "if False:",
    'max(self.received.get(peer, 0), msg["body"]["total"])': 'self.received.get(peer, 0) + msg["body"]["total"]',
    "if self.stock() > 0:": "if False:",
    '"total": self.given[peer]': '"total": 1',
}


class Capstone(Case):
    def setUp(self):
        super().setUp()
        self.work = Path(shutil.copytree(EXAMPLE, Path(self.folder, "capstone")))

    def play(self, scenario, status):
        done = subprocess.run([DLAB, "demo", scenario, "--plain"], cwd=self.work, stdin=subprocess.DEVNULL,
                              env={**os.environ, "PYTHONPATH": str(ROOT / "core/sdk/python")},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")
        self.assertEqual(done.returncode, status, done.stdout)
        self.assertNotIn("Traceback", done.stdout)

    def test_the_example_passes(self):
        self.play("tickets.scenario", 0)

    def test_each_bug_fails(self):
        source = (EXAMPLE / NODE).read_text()
        for right, wrong in BUGS.items():
            with self.subTest(right):
                self.assertIn(right, source)
                (self.work / NODE).write_text(source.replace(right, wrong))
                self.play("tickets.scenario", 1)

    def test_the_scenario_on_the_manual_page_passes(self):
        page = (ROOT / "stages/manual/capstone.md").read_text()
        scenario = re.search(r"    scenario: 1\n(    .*\n|\n)*", page)[0]
        (self.work / "page.scenario").write_text(textwrap.dedent(scenario))
        shutil.copy(self.work / NODE, self.work / "node.py")
        self.play("page.scenario", 0)


if __name__ == "__main__":
    main()
