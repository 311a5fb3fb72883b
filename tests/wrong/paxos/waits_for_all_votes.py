# test: failover-time  a new leader waits for the vote of the crashed one
# next: the delay comes after phase 1
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Leader):
    def is_majority(self, count):
        return count == len(self.node.node_ids) if self.prepared else super().is_majority(count)


paxos.main(leader=Wrong)
