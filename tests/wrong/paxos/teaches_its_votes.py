# test: failover-gaps  a node that helps another to catch up sends its votes instead of the chosen values
# next: apply only chosen values
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def on_catch_up(self, msg):
        first, votes = msg["body"]["slot"], self.ballots.acceptor.accepted
        values = [votes[slot]["value"] if slot in votes else self.chosen[slot] for slot in range(first, self.next_slot)]
        if values:
            self.node.send(msg["src"], {"type": "chosen", "slot": first, "values": values})


paxos.main(replica=Wrong)
