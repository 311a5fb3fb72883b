"""Each note leaves a little after its request, and is sent once more without a new timestamp."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Resends(vector.Vector):
    def on_send(self, msg):
        to, time = msg["body"]["to"], self.tick()
        own = time[self.node.node_id]
        self.node.timer(f"send {own}", 8, lambda: self.node.send(to, {"type": "note", "time": time}))
        self.node.timer(f"resend {own}", 40, lambda: self.node.send(to, {"type": "note", "time": time}))
        self.node.reply(msg, {"type": "send_ok"})


vector.main(Resends)
