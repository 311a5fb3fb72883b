# test: mvcc-locks  a rollback leaves no record while another transaction holds the lock
# next: under another transaction's
# rule: 4, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Shard):
    def rollback(self, row, request):
        if row["lock"] and not self.holds_lock(row, request["start_ts"]):
            return {"commit_ts": self.commit_ts_of(row, request["start_ts"])}
        return super().rollback(row, request)


spanner.main(shard=Wrong)
