# test: mvcc-locks  a prewrite does not look for later versions
# next: a later version
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Shard):
    def has_later_version(self, row, start_ts):
        return False


spanner.main(shard=Wrong)
