# test: snapshot-concurrent  an abort rolls back only the keys whose grant has arrived
# next: no reply yet
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def abort(self):
        self.tell_shards("rollback", sorted(self.locked))
        self.fail(spanner.ABORTED, "aborted")


spanner.main(transaction=Wrong)
