# test: truetime-snapshot  a transaction that is a single read does not wait for its start_ts to pass
# next: even if it is a single read
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def begin(self, start_ts):
        if len(self.steps) != 1 or self.written:
            return super().begin(start_ts)
        self.start_ts = start_ts
        self.read_all()


spanner.main(transaction=Wrong)
