# test: recover-all  a participant compares the amount with the balance of a locked account
# next: check the lock before the balance
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def vote(self, txn, changes):
        if any(self.balances[account] + change < 0 for account, change in changes.items()):
            return "no"
        return super().vote(txn, changes)


bank.main(participant=Wrong)
