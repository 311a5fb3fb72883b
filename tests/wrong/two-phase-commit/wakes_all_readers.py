# test: coordinator-back  any decision answers the requests for all locked accounts
# next: was its state up to date
# rule: 10, 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def decide(self, msg):
        asked, self.asked = self.asked, []
        super().decide(msg)
        for question in asked:
            balance = self.accounts[str(question["body"]["account"])][0]
            self.node.reply(question, {"type": "balance_ok", "balance": balance})


main(Wrong)
