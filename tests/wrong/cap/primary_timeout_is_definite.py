# test: primary-partition  a forwarded write that times out gets error 11
# next: rejected operation took effect
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
import cap


class Wrong(cap.Cap):
    value = 0

    def on_cp_read(self, msg):
        self.serve(msg)

    def on_cp_write(self, msg):
        if self.validate(msg):
            self.serve(msg)

    def serve(self, msg):
        def relay(reply):
            if reply["body"]["type"] == "error":
                self.refuse(msg)
            else:
                self.node.reply(msg, reply["body"])

        if self.node.node_id != self.node.node_ids[0]:
            self.node.rpc(self.node.node_ids[0], msg["body"], relay, 300)
            return
        self.value = msg["body"].get("value", self.value)
        self.node.reply(msg, {"type": msg["body"]["type"] + "_ok", "value": self.value})


cap.main(Wrong)
