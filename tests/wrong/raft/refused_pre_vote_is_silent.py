# test: elect-many  says nothing to a pre-vote of an older term: who has the better log never hears of the newer one
# next: request from an earlier term
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def request_vote(self, msg):
        if not msg["body"]["pre_vote"] or msg["body"]["term"] >= self.term:
            super().request_vote(msg)


raft.main(Wrong)
