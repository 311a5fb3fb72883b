# test: elect-many  vote requests and replies from lower terms are dropped, also those of a pre-vote
# next: pre-vote request from an earlier term
# source: https://github.com/etcd-io/etcd/issues/8243  rule 7
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def request_vote(self, msg):
        if msg["body"]["term"] >= self.term:
            super().request_vote(msg)

    def on_vote(self, votes, pre_vote, answer):
        if self.is_answer(answer, "request_vote_ok") and answer["body"]["term"] >= self.term:
            super().on_vote(votes, pre_vote, answer)


raft.main(Wrong)
