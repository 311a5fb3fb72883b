# test: tablet-split  an SSTable that was shared once is never deleted
# next: Is each SSTable deleted
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def split(self, key):
        self.node.save("shared", (self.node.load("shared") or []) + self.tablet_of(key).tables)
        super().split(key)

    def live_tables(self):
        return super().live_tables() | set(self.node.load("shared") or [])


lsm.main(Wrong)
