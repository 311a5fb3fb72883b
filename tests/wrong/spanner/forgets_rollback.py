# test: mvcc-locks  a late prewrite locks the key again after its rollback
# next: rollback record
# rule: 4, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Shard):
    def was_rolled_back(self, row, start_ts):
        return False


spanner.main(shard=Wrong)
