# test: truetime-commit-wait  the coordinator replies as soon as the primary has committed
# next: is there a commit wait
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def commit_wait(self):
        self.succeed()


spanner.main(transaction=Wrong)
