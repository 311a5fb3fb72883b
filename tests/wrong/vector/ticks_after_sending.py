# test: count-two  a message carries the vector from before its sending
# next: advance its clock for the second event
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_send(self, msg):
        self.node.send(msg["body"]["to"], {"type": "note", "time": self.time})
        self.tick()
        self.node.reply(msg, {"type": "send_ok"})


vector.main(Wrong)
