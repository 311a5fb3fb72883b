# test: recovery-locks  a reader removes an old lock, whatever became of its primary
# next: roll the secondary forward
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def resolve(self, key, lock, commit_ts):
        super().resolve(key, lock, 0)


spanner.main(transaction=Wrong)
