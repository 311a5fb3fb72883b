# test: compaction-merge  every compaction drops tombstones
# next: do with this key's tombstone
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def may_drop_tombstones(self, older):
        return True


lsm.main(Wrong)
