# test: mvcc-locks  a row keeps only its latest 128 versions
# next: however old it is
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Shard):
    def save(self, row):
        del row["versions"][:-128]
        super().save(row)


spanner.main(shard=Wrong)
