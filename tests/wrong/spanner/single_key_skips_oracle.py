# test: snapshot-concurrent  a transaction with one key commits at start_ts + 1
# next: even with one key
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def timestamp(self, then):
        if self.start_ts and len(self.keys) == 1:
            then(self.start_ts + 1)
        else:
            super().timestamp(then)


spanner.main(transaction=Wrong)
