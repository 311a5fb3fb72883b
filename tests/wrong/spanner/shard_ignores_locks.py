# test: mvcc-locks  a shard returns the old version of a locked key
# next: does a read report a lock
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Shard):
    def is_hidden(self, row, ts):
        return False


spanner.main(shard=Wrong)
