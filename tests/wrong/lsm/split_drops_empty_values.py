# test: tablet-split  a split turns the empty values of the memtable into tombstones
# next: tell an empty value from a tombstone
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm  # noqa: E402


class Wrong(lsm.Server):
    def split(self, key):
        super().split(key)
        self.memtable = {row: value or None for row, value in self.memtable.items()}


lsm.main(Wrong)
