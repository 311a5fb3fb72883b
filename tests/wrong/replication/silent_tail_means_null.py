# test: chain-path  a forwarded read that times out returns null
# next: if the tail does not answer
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Chain, main


class Wrong(Chain):
    def forward_read(self, msg):
        def relay(reply):
            self.node.reply(msg, {"type": "read_ok", "value": reply["body"].get("value")})
        self.node.rpc(self.chain[-1], {"type": "read", "key": msg["body"]["key"]}, relay, 2000)


main(chain=Wrong)
