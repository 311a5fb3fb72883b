# test: epoch-first  a node resends its vote even when it has a leader
# next: stop resending its vote
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def tick(self):
        super().tick()
        if self.leader:
            self.election.vote = (*self.history.position(), self.node.node_ids.index(self.leader))
            self.election.send(self.peers)


zab.main(voter=Wrong)
