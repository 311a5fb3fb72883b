# test: votes-many  a participant has one latest ID for both of its accounts, and n1 has no timeout yet
# next: latest ID for each account
# rule: 11, 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
import two_phase_commit as bank

bank.VOTES_MS = 10**9


class Wrong(bank.Bank):
    def is_free(self, number, changes):
        return super().is_free(number, changes) and all(latest < number for _, latest in self.accounts.values())


bank.main(Wrong)
