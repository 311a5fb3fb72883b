# test: snapshot-lists  refuses every transaction that writes
# next: 0 of
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import LogStore, main


class Wrong(LogStore):
    def claim_slot(self, t):
        self.node.reply_error(t.request, 30, "conflict")
        self.finish()


main(coordinated=Wrong)
