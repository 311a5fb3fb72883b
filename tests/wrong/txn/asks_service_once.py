# test: serializable-network  a request to lin-kv is not repeated, and the client gets error 0
# next: follow this request
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
import txn


class Wrong(txn.LogStore):
    def call(self, request, on_result):
        def on_reply(reply):
            body = reply["body"]
            if body["type"] != "error" or body["code"] in (txn.KEY_DOES_NOT_EXIST, txn.PRECONDITION_FAILED):
                on_result(body)
            else:
                self.node.reply_error(self.queue[0].request, 0, "lin-kv did not reply")
                self.finish()
        self.node.rpc("lin-kv", request, on_reply, txn.RETRY_MS)


txn.main(coordinated=Wrong)
