# test: compaction-merge  a Bloom filter has 200 bits, however many keys it holds
# next: new Bloom filter
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.BloomFilter):
    def mask(self, key):
        self.size = 200
        return super().mask(key)


lsm.BloomFilter = Wrong
lsm.main()
