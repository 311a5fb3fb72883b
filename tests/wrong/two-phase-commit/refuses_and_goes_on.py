# test: participant  after 800 ms the client hears that nothing has happened, and n1 goes on asking for votes
# next: already received this request when it was rejected
# rule: 15
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main, RETRY_MS, VOTES_MS


class Wrong(Bank):
    def ask_vote(self, t, name):
        def answered(msg):
            if t.commit is not None:
                return
            if msg["body"]["type"] == "prepare_ok":
                t.votes[name] = msg["body"]
                self.count_votes(t)
                return
            if self.node.now() >= t.began + VOTES_MS and t.request:
                self.node.reply_error(t.request, 11, name + " does not vote")
                t.request = None
            self.ask_vote(t, name)
        self.node.rpc(name, {"type": "prepare", "number": t.number, "changes": t.parts[name]}, answered, RETRY_MS)

    def answer(self, t):
        if t.request:
            super().answer(t)


main(Wrong)
