# test: room-loss  adds what comes to its copy of the list, whatever it has of it already
# next: recognize a message that it already has
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/chat"))
from own_logs import OwnLogs, chat


class Wrong(OwnLogs):
    def on_log(self, msg):
        self.log[msg["src"]] += msg["body"]["entries"]
        self.node.send(msg["src"], {"type": "have", "count": msg["body"]["place"] + len(msg["body"]["entries"])})
        self.look()


chat.main(Wrong)
