# test: recovery-coordinator  a late grant counts for the newest transaction's prewrite at that shard
# next: every prewrite is granted
# rule: 9, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/spanner/python"))
from spanner import Transaction, main


class Wrong(Transaction):
    def execute(self):
        self.node.on("prewrite_ok", self.late_grant)
        super().execute()

    def late_grant(self, msg):
        for key in self.written:
            if self.owner(key) == msg["src"] and msg["body"]["granted"] and not self.has_failed:
                self.on_prewrite(key, True)

    def on_prewrite(self, key, granted):
        if key not in self.locked:
            super().on_prewrite(key, granted)


main(transaction=Wrong)
