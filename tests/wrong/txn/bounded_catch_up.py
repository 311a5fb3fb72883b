# test: serializable-lists  a transaction reads at most 200 log entries before it runs
# next: learn of the latest commits
# rule: 16, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import LogStore, main


class Wrong(LogStore):
    def begin(self, t):
        t.entries = getattr(t, "entries", 0) + 1
        if t.entries > 200:
            self.run(t)
        else:
            super().begin(t)


main(coordinated=Wrong)
