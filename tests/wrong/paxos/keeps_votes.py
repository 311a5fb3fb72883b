# test: duel-crash  a proposer keeps the votes of its earlier ballot
# next: counting each
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos  # noqa: E402


class Wrong(paxos.Decree):
    voters = {}

    def send_accept(self, slot):
        value, _ = self.proposals[slot]
        self.proposals[slot] = (value, self.voters.setdefault(slot, set()))
        paxos.broadcast(self.node, {"type": "accept", "ballot": self.ballot, "slot": slot, "value": value})


paxos.main(decree=Wrong)
