# test: sstable-bloom  a get searches every SSTable
# next: Bloom filter
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def may_contain(self, table, key):
        return True


lsm.main(Wrong)
