# test: coordinator-back  the commit file also lists unacknowledged aborts
# next: act on the same decision
# rule: 15, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def write_commits(self):
        self.node.save("committed", {t.number: t.parts for t in self.active.values() if t.commit is not None})


main(Wrong)
