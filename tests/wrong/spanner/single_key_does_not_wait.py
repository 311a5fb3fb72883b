# test: truetime-snapshot  a transaction with one key reads it before its start_ts has passed
# next: even with a single key
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def begin(self, start_ts):
        if len(self.keys) > 1:
            return super().begin(start_ts)
        self.start_ts = start_ts
        self.read_all()


spanner.main(transaction=Wrong)
