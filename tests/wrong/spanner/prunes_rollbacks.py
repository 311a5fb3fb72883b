# test: mvcc-locks  a row keeps only its last eight rollback records
# next: rollback record
# rule: 4, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Shard):
    def save(self, row):
        del row["rolled_back"][:-8]
        super().save(row)


spanner.main(shard=Wrong)
