# test: participant  a node writes its accounts, then its promises, in two files
# next: saved before they were sent
# rule: 14, 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wake_keeper(self):
        accounts = self.node.load("balances")
        if accounts:
            self.node.save("accounts", [accounts, self.node.load("promised") or {}])
        super().wake_keeper()

    def save(self):
        self.node.save("balances", self.accounts)
        self.node.save("promised", self.promised)


main(Wrong)
