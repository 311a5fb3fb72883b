# test: mvcc-restart  a commit saves the row without its lock, and then with the version
# next: in one write
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
from spanner import Shard, main


class Wrong(Shard):
    def commit(self, row, request):
        if self.holds_lock(row, request["start_ts"]):
            self.save(dict(row, lock=None))
        return super().commit(row, request)


main(shard=Wrong)
