# test: serializable-network  if the slot is still empty after a cas has timed out, the client gets error 30
# next: If its outcome was unknown
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import CONFLICT, LogStore, main


class Wrong(LogStore):
    def call(self, request, on_result):
        def on_read(result):
            if result["type"] == "read_ok":
                self.call(request, on_result)
            else:
                self.node.reply_error(self.queue[0].request, CONFLICT, "the commit was lost")
                self.finish()

        def on_reply(reply):
            if reply["body"].get("code") == 0:
                self.call({"type": "read", "key": request["key"]}, on_read)
            else:
                on_result(reply["body"])

        if request["type"] == "cas":
            self.node.rpc("lin-kv", request, on_reply, 1000)
        else:
            super().call(request, on_result)


main(coordinated=Wrong)
