# test: votes-loss  a late copy of `prepare` locks the accounts again
# next: exactly once
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def is_free(self, number, changes):
        return not any(account in part for part in self.promised.values() for account in changes)


main(Wrong)
