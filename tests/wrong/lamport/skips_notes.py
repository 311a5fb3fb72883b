# test: count-two  delays its notes with one timer, so that a later note replaces an earlier one
# next: every time
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_send(self, msg):
        self.node.reply(msg, {"type": "send_ok"})
        self.node.timer("send", 30, lambda: self.node.send(msg["body"]["to"], {"type": "note", "time": self.tick()}))


lamport.main(Wrong)
