# test: sstable-power  the manifest names an SSTable that is not durable
# next: SSTable
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def sync_table(self, descriptor):
        pass


lsm.main(Wrong)
