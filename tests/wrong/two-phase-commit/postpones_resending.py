# test: coordinator-back  every new transaction restarts the one timer that resends decisions
# next: timer that resends a decision
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import RETRY_MS, Bank, main


class Wrong(Bank):
    def ask_for_votes(self, t):
        super().ask_for_votes(t)
        self.node.timer("resend", RETRY_MS, self.resend)

    def tell(self, t, name):
        def answered(msg):
            if msg["body"]["type"] != "error" and t.number in self.active:
                self.confirm(t, name)
        self.node.rpc(name, {"type": "decide", "number": t.number, "commit": t.commit}, answered, RETRY_MS)
        self.node.timer("resend", RETRY_MS, self.resend)

    def resend(self):
        for t in self.active.values():
            if t.commit is not None:
                for name in sorted(t.parts.keys() - t.confirmed):
                    self.tell(t, name)


main(Wrong)
