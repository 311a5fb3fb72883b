# test: sstable-flush  a put is not logged if an SSTable holds the same value
# next: has had before
# rule: 1, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def write(self, key, value):
        tablet = self.tablet_of(key)
        if value is None or self.merge(tablet, tablet.tables).get(key) != value:
            super().write(key, value)


lsm.main(Wrong)
