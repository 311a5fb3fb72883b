# test: truetime-snapshot  timestamps increase on each node, but two nodes can issue the same one
# next: get the same timestamp
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Clock):
    def issue(self, at_least):
        self.last = max(self.last + 1, at_least)
        self.node.save("timestamp", self.last)
        return self.last


spanner.main(clock=Wrong)
