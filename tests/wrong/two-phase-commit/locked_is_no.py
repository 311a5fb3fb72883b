# test: coordinator-back  a locked account votes no, and the client hears of too little money
# next: locked account must wait for the decision
# rule: 6, 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "tests/right/two-phase-commit"))
from forgets_locks import Forgetful, main


class Wrong(Forgetful):
    def prepare(self, msg):
        number, changes = msg["body"]["number"], msg["body"]["changes"]
        if number not in self.promised and any(self.is_locked(account) for account in changes):
            self.node.reply(msg, {"type": "prepare_ok", "yes": False, "balances": {}})
        else:
            super().prepare(msg)


main(Wrong)
