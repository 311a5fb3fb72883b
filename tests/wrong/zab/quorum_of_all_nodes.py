# test: observer-quorum  the size of a quorum includes the observers
# next: majority of the voters
# rule: 36
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/zab/python"))
import zab


class Wrong(zab.Voter):
    def quorum(self):
        return len(self.node.node_ids) // 2 + 1


zab.main(voter=Wrong)
