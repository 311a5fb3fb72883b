# test: participant  n1 tells a node ten times; then it has something better to do
# next: act on the same decision
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def tell(self, t, name):
        t.tries = getattr(t, "tries", 0) + 1
        if t.tries <= 10:
            super().tell(t, name)
        elif t.number in self.active:
            self.forget(t)


main(Wrong)
