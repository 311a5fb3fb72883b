# test: count-two  the message has the old stamp, and the clock goes on afterwards
# next: advance its clock for the second event
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_send(self, msg):
        self.node.send(msg["body"]["to"], {"type": "note", "time": self.time})
        self.tick()
        self.node.reply(msg, {"type": "send_ok"})


lamport.main(Wrong)
