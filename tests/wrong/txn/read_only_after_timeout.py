# test: storm  after a timeout of lin-kv, a node refuses writes for good
# next: What keeps it from committing
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import CONFLICT, LogStore, main


class Wrong(LogStore):
    last_request = None
    is_read_only = False

    def call(self, request, on_result):
        self.is_read_only |= request is self.last_request
        self.last_request = request
        super().call(request, on_result)

    def begin(self, t):
        self.refuses = self.is_read_only
        super().begin(t)

    def claim_slot(self, t):
        if self.refuses:
            self.node.reply_error(t.request, CONFLICT, "read-only")
            self.finish()
        else:
            super().claim_slot(t)


main(coordinated=Wrong)
