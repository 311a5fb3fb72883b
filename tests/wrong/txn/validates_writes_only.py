# test: serializable-lists  write skew: snapshot isolation instead of serializability
# next: keys that were only read
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import LogStore, main


class Wrong(LogStore):
    def conflicts(self, t, changed):
        return not changed.isdisjoint(t.writes)


main(coordinated=Wrong)
