# test: count-odd  replies to send only when the note is acknowledged
# next: The answer was lost
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_send(self, msg):
        def on_reply(reply):
            if reply["body"]["type"] == "note_ok":
                self.receive(reply["body"]["time"])
                self.node.reply(msg, {"type": "send_ok"})
        self.node.rpc(msg["body"]["to"], {"type": "note", "time": self.tick()}, on_reply)

    def on_note(self, msg):
        super().on_note(msg)
        self.node.reply(msg, {"type": "note_ok", "time": self.tick()})


vector.main(Wrong)
