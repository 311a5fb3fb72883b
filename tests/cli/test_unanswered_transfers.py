#!/usr/bin/env python3
"""Many transfers of unknown outcome do not keep a bank's history from getting its verdict."""
import subprocess
import sys

from class_fixtures import GradingTest
from harness import DLAB, ROOT, main

# Of the workload's transfers, a third get error 0 and have no effect. Some others get error 0 and take effect.
NODE = f"""import sys
sys.path.insert(0, {str(ROOT / "solutions/two-phase-commit/python")!r})
from two_phase_commit import Bank, main

class Vague(Bank):
    transfers = 0

    def transfer(self, msg):
        self.transfers += 1
        if msg["src"] != "c0" and self.transfers % 3 == 0:
            self.node.reply_error(msg, 0, "timeout")
        else:
            super().transfer(msg)

    def answer(self, t):
        if t.request["src"] != "c0" and t.request["body"]["type"] == "transfer" and t.number % 7 == 0:
            self.node.reply_error(t.request, 0, "timeout")
        else:
            super().answer(t)

main(Vague)
"""


class UnansweredTransfers(GradingTest):
    def test_a_correct_node_passes(self):
        self.put({"node.py": NODE})
        done = subprocess.run([DLAB, "test", "two-phase-commit", "-t", "votes-loss", "--seed", "1", "--seeds", "3",
                               "--", sys.executable, "node.py"], cwd=self.folder, env=self.env, capture_output=True,
                              encoding="utf-8", check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("3 of 3 seeds", done.stdout)


if __name__ == "__main__":
    main()
