# test: coordinator-back  a participant recovers its prepared transactions without their locks
# next: did the last operation wait for it
# source: https://github.com/CUBRID/cubrid/pull/7554  rule 14
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
import two_phase_commit


class Wrong(two_phase_commit.Bank):
    recovered = frozenset()

    def wake_keeper(self):
        super().wake_keeper()
        self.recovered = frozenset(self.promised)

    def is_locked(self, account):
        return any(account in part for number, part in self.promised.items() if number not in self.recovered)


two_phase_commit.main(Wrong)
