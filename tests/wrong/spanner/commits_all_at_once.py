# test: snapshot-concurrent  the secondaries commit together with the primary
# next: wait for the primary's reply
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def commit_primary(self, commit_ts):
        super().commit_primary(commit_ts)
        self.tell_shards("commit", self.written[1:], commit_ts=commit_ts)


spanner.main(transaction=Wrong)
