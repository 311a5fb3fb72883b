# test: votes-loss  when a request for a balance times out, a read uses the balance that n1 saw last
# next: -
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import ACCOUNTS, Bank, main


class Wrong(Bank):
    cache = dict.fromkeys(ACCOUNTS, 10000)

    def ask_for_votes(self, t):
        if any(t.changes().values()):
            super().ask_for_votes(t)
            return
        self.number += 1
        t.number, t.commit, t.unread = self.number, False, set(ACCOUNTS)
        self.active[t.number] = t  # no transfer begins during the read
        for account in ACCOUNTS:
            self.node.rpc(self.home(account), {"type": "balance", "account": int(account)},
                          lambda reply, account=account: self.take_balance(t, account, reply["body"]), 80)

    def take_balance(self, t, account, reply):
        self.cache[account] = reply.get("balance", self.cache[account])
        t.unread.remove(account)
        if not t.unread:
            self.node.reply(t.request, {"type": "read_ok", "balances": list(self.cache.values())})
            self.forget(t)


main(Wrong)
