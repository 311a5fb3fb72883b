# test: votes-many  a balance request waits for a prepared debit, but not for a prepared credit
# next: had n3 voted yes, and not yet received the decision
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def balance(self, msg):
        account = str(msg["body"].get("account"))
        if any(changes.get(account, 0) > 0 for changes in self.promised.values()):
            self.node.reply(msg, {"type": "balance_ok", "balance": self.accounts[account][0]})
        else:
            super().balance(msg)


main(Wrong)
