# test: use-two  acknowledges a write only when another replica has it
# next: None of them arrived
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_write(self, msg):
        def on_reply(reply):
            if reply["body"]["type"] == "versions_ok":
                self.node.reply(msg, {"type": "write_ok"})
        self.versions = [[msg["body"]["value"], self.grow(self.seen())]]
        self.keep_telling()
        self.node.rpc(self.others[0], {"type": "versions", "versions": self.versions}, on_reply)

    def on_versions(self, msg):
        super().on_versions(msg)
        if "msg_id" in msg["body"]:
            self.node.reply(msg, {"type": "versions_ok"})


vector.main(Wrong)
