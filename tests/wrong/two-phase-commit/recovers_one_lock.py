# test: participant  a recovered prepare record locks only its first account
# next: lock all of its accounts
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wake_keeper(self):
        super().wake_keeper()
        self.recovered = set(self.promised)

    def is_locked(self, account):
        return any(account in (list(changes)[:1] if number in self.recovered else changes)
                   for number, changes in self.promised.items())


main(Wrong)
