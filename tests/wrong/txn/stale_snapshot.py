# test: serializable-lists  a read-only transaction does not read the log first
# next: latest commits before it reads
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import LogStore, main


class Wrong(LogStore):
    def begin(self, t):
        if all(function == "r" for function, _, _ in t.request["body"]["txn"]):
            self.run(t)
        else:
            super().begin(t)


main(coordinated=Wrong)
