# test: failover-partition  a slot keeps its votes from the leader's earlier ballot
# next: counting each
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos  # noqa: E402


class Wrong(paxos.Leader):
    voters = {}

    def send_accept(self, slot):
        value, _ = self.proposals[slot]
        self.proposals[slot] = (value, self.voters.setdefault(slot, set()))
        paxos.broadcast(self.node, {"type": "accept", "ballot": self.ballot, "slot": slot, "value": value})


paxos.main(leader=Wrong)
