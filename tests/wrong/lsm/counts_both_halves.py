# test: tablet-split  stats counts the whole memtable for each tablet
# next: only the entries in the tablet's range
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def stats(self, key):
        return dict(super().stats(key), memtable=len(self.memtable))


lsm.main(Wrong)
