# test: coordinator-back  a new yes vote is saved without the recovered ones
# next: keep it in each later save
# rule: 14, 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wake_keeper(self):
        super().wake_keeper()
        self.recovered = set(self.promised)

    def promise(self, number, changes):
        super().promise(number, changes)
        self.node.save("accounts", [self.accounts, {n: c for n, c in self.promised.items() if n not in self.recovered}])


main(Wrong)
