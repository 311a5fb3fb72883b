# test: chain-path  without the tail, a node reads what it knows to be committed
# next: which node's log did the read use
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import FORWARD_MS, Chain, main  # noqa: E402


class Wrong(Chain):
    def forward_read(self, msg):
        def answered(answer):
            if answer["body"]["type"] == "read_ok":
                self.node.reply(msg, {"type": "read_ok", "value": answer["body"]["value"]})
            else:
                self.node.reply(msg, self.read_reply(msg, self.committed()))
        self.node.rpc(self.chain[-1], {"type": "read", "key": msg["body"]["key"]}, answered, FORWARD_MS)


main(chain=Wrong)
