# test: coordinator-back  n1 saves no commit for a transaction with one participant
# next: has only one participant
# rule: 14, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def write_commits(self):
        self.node.save("committed", {t.number: t.parts for t in self.active.values() if t.commit and len(t.parts) > 1})


main(Wrong)
