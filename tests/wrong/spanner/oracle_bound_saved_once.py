# test: snapshot-oracle  the oracle saves an upper bound only when it starts
# next: remember the last timestamp
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Clock):
    def load(self):
        super().load()
        self.node.save("timestamp", self.last + 1000)

    def issue(self, at_least):
        self.last += 1
        return self.last


spanner.main(clock=Wrong)
