# test: ping-crash  who is asked to ping another answers at once
# next: when the probe timed out
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ping_req(self, msg):
        self.learn(msg["body"]["news"])
        self.node.reply(msg, {"type": "ping_ok", "news": self.news(msg["src"])})


main(Wrong)
