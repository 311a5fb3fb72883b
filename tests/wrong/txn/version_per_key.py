# test: uncommitted-replicas  G0: each key has its own version counter
# next: the same way on all keys
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def commit(self, t):
        for key, value in t.writes.items():
            version = self.timestamps.get(key, (0, ""))[0] + 1
            commit = {"clock": version, "node": self.node.node_id, "writes": [[key, value]]}
            self.apply(commit)
            self.replicate(commit)


main(available=Wrong)
