# test: votes-many  n1 drops a request when 32 are waiting
# next: Does that queue keep every request
# rule: 7, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def begin(self, request, changes):
        if len(self.waiting) < 32:
            super().begin(request, changes)


main(Wrong)
