# test: coordinator-back  a restarted n1 sends its recovered commits only when the next request arrives
# next: finish its old transactions
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    postponed = None

    def wake_coordinator(self):
        self.postponed = []
        super().wake_coordinator()

    def tell_all(self, t):
        if self.postponed is None:
            super().tell_all(t)
        else:
            self.postponed.append(t)

    def begin(self, request, changes):
        postponed, self.postponed = self.postponed or [], None
        for t in postponed:
            self.tell_all(t)
        super().begin(request, changes)


main(Wrong)
