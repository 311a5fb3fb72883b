# test: coordinator-gone  a participant in doubt stops asking after half a minute
# next: keep asking n1
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    since = {}

    def wait_for_decision(self, number):
        if self.node.now() < self.since.setdefault(number, self.node.now()) + 30000:
            super().wait_for_decision(number)


main(Wrong)
