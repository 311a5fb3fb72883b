# test: participant  n1 forgets a transaction when one node has confirmed it
# next: act on the same decision
# rule: 14, 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def confirm(self, t, name):
        if t.number in self.active:
            self.forget(t)

    def tell(self, t, name):
        if t.number in self.active:
            super().tell(t, name)


main(Wrong)
