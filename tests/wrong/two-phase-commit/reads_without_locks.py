# test: votes-many  a read takes the balances as they are on each node
# next: are both accounts locked
# rule: 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import ACCOUNTS, Bank, main


class Wrong(Bank):
    def init(self, msg):
        super().init(msg)
        self.node.on("peek", lambda m: self.node.reply(m, {"type": "peek_ok", "accounts": self.accounts}))

    def read(self, msg):
        seen = {}
        def take(answer):
            seen.update({account: balance for account, (balance, _) in answer["body"]["accounts"].items()})
            if len(seen) == len(ACCOUNTS):
                self.node.reply(msg, {"type": "read_ok", "balances": [seen[account] for account in ACCOUNTS]})
        for name in self.keepers:
            self.node.rpc(name, {"type": "peek"}, take)


main(Wrong)
