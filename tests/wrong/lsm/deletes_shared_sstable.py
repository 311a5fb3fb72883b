# test: tablet-split  a compaction deletes inputs that the other half of a split still uses
# next: another tablet still uses
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def compact(self, key, count):
        inputs = self.tablet_of(key).tables[:count]
        for tablet in self.tablets:
            if tablet is not self.tablet_of(key):
                tablet.tables = [table for table in tablet.tables if table not in inputs]
        super().compact(key, count)


lsm.main(Wrong)
