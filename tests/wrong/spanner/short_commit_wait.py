# test: truetime-commit-wait  a wait ends when the node's own clock has passed the timestamp
# next: until earliest > commit_ts
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Clock):
    def earliest(self):
        return self.node.wall() * 1000


spanner.main(clock=Wrong)
