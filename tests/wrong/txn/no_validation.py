# test: snapshot-registers  lost update: a commit ignores concurrent commits
# next: keys that it writes
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import LogStore, main


class Wrong(LogStore):
    def conflicts(self, t, changed):
        return False


main(coordinated=Wrong)
