# test: calm-cost  every node votes on every transfer
# next: minimum number of messages per request
# rule: 8
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import ACCOUNTS, Bank, main


class Wrong(Bank):
    def begin(self, request, changes):
        super().begin(request, {**{account: 0 for account in ACCOUNTS}, **changes})


main(Wrong)
