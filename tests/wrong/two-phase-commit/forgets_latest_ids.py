# test: participant  the latest ID of each account is not restored, so an old prepare and commit apply again
# next: exactly once
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wake_keeper(self):
        super().wake_keeper()
        self.accounts = {account: [balance, 0] for account, (balance, _) in self.accounts.items()}


main(Wrong)
