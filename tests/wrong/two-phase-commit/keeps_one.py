# test: calm-one  an account cannot be emptied
# next: funds were exactly sufficient
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def prepare(self, msg):
        changes = msg["body"]["changes"]
        if any(change < 0 and self.accounts[account][0] == -change for account, change in changes.items()):
            self.node.reply(msg, {"type": "prepare_ok", "yes": False, "balances": {}})
        else:
            super().prepare(msg)


main(Wrong)
