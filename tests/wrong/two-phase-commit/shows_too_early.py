# test: votes-many  a balance is shown while a transfer has the account
# next: A request for a locked account must wait
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def balance(self, msg):
        balance = self.accounts[str(msg["body"]["account"])][0]
        self.node.reply(msg, {"type": "balance_ok", "balance": balance})


main(Wrong)
