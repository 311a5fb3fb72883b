# test: five-nodes  passes on the client's request as it is, and knows it again by its msg_id
# next: mistaken for a duplicate
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    seen = ()

    def on_broadcast(self, msg):
        if msg["body"].get("msg_id") not in self.seen:
            self.seen += (msg["body"].get("msg_id"),)
            super().on_broadcast(msg)
        else:
            self.node.reply(msg, {"type": "broadcast_ok"})


neighbours.main(Wrong)
