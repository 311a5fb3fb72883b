# test: text-partition  IDs come from a hybrid logical clock, which a merge never advances
# next: every ID that its node has received
# source: https://github.com/calimero-network/core/pull/2950  rule 18
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
import crdt


class Wrong(crdt.RGA):
    def insert(self, index, word):
        self.clock = max(self.clock, self.node.wall())
        return super().insert(index, word)

    def observe(self, time):
        pass


crdt.main(Wrong)
