# part: elect
"""A pre-vote has the sender's current term, as in Kafka's KIP-996. It has round 0, and the election has round 1."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
from raft import RPC_MS, Raft, main


class Rounds(Raft):
    def ask_for_votes(self, pre_vote):
        votes = self.votes = {self.node.node_id}
        request = {"type": "request_vote", "term": self.term, "candidate_id": self.node.node_id,
                   "last_log_index": self.last_index(), "last_log_term": self.last_term(), "round": int(not pre_vote)}
        for peer in self.peers(self.members()):
            self.node.rpc(peer, request, lambda reply: self.on_vote(votes, pre_vote, reply), RPC_MS)
        self.count_votes(pre_vote)

    def request_vote(self, msg):
        msg["body"]["pre_vote"] = msg["body"].get("round") == 0
        super().request_vote(msg)

    def would_vote(self, body):
        return body["term"] >= self.term and not self.hears_leader() and self.is_up_to_date(body)


main(Rounds)
