# test: decree-quorum  half of the nodes count as a majority
# next: A majority is more than half
# rule: 11, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Decree):
    def is_majority(self, count):
        return count >= len(self.node.node_ids) / 2


paxos.main(decree=Wrong)
