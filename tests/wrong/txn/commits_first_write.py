# test: uncommitted-replicas  of a transaction's writes to one key, the first is committed
# next: which one wins
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
import txn


def commit(self, t, commit=txn.AvailableStore.commit):
    t.writes = {key: value for function, key, value in reversed(t.results) if function == "w"}
    commit(self, t)


txn.AvailableStore.commit = commit
txn.main()
