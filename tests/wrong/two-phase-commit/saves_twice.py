# test: participant  a decision saves the file without the prepare record, and then with the balances
# next: in one write
# rule: 14, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def decide(self, msg):
        others = {number: changes for number, changes in self.promised.items() if number != msg["body"]["number"]}
        self.node.save("accounts", [self.accounts, others])
        super().decide(msg)


main(Wrong)
