# test: truetime-commit-wait  a transaction on the coordinator's own shard skips the commit wait
# next: even to a single key
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
import spanner


class Wrong(spanner.Transaction):
    def commit_wait(self):
        if all(self.owner(key) == self.node.node_id for key in self.written):
            self.succeed()
        else:
            super().commit_wait()


spanner.main(transaction=Wrong)
