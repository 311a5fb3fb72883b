# test: truetime-snapshot  a transaction reads before its start_ts has passed
# next: until earliest > start_ts
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def begin(self, start_ts):
        self.start_ts = start_ts
        self.read_all()


spanner.main(transaction=Wrong)
