# test: calm-one  a read lists the balances in the order in which they came
# next: check the account order
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def answer(self, t):
        if t.request["body"]["type"] != "read":
            return super().answer(t)
        balances = [balance for vote in t.votes.values() for balance in vote["balances"].values()]
        self.node.reply(t.request, {"type": "read_ok", "balances": balances})


main(Wrong)
