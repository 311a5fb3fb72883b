# test: failover-time  a new leader waits for the promise of the crashed one
# next: no node has sent accept since
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Leader):
    def is_majority(self, count):
        return super().is_majority(count) if self.prepared else count == len(self.node.node_ids)


paxos.main(leader=Wrong)
