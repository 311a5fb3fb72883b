# test: participant  n1 resends a decision 50 times and then forgets the transaction
# next: act on the same decision
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def tell(self, t, name):
        t.tries = getattr(t, "tries", 0) + 1
        if t.tries <= 50:
            super().tell(t, name)
        elif t.number in self.active:
            self.forget(t)


main(Wrong)
