# test: serializable-network  after 30 unanswered requests to lin-kv, the client gets error 30
# next: If its outcome was unknown
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import CONFLICT, LogStore, main


class Wrong(LogStore):
    request, attempts = None, 0

    def call(self, request, on_result):
        self.request, self.attempts = request, self.attempts + 1 if request is self.request else 1
        if self.attempts > 30:
            self.node.reply_error(self.queue[0].request, CONFLICT, "lin-kv does not reply")
            self.finish()
        else:
            super().call(request, on_result)


main(coordinated=Wrong)
