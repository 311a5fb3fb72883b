# test: sstable-flush  a get searches the SSTables from the oldest to the newest
# next: which does a read find first
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def get(self, key):
        tables = self.tablet_of(key).tables
        tables.reverse()
        reply = super().get(key)
        tables.reverse()
        return reply


lsm.main(Wrong)
