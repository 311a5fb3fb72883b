# test: storm  a helper remembers only the last member that asked it
# next: Are indirect probes sent
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ping_req(self, msg):
        self.request = msg
        self.learn(msg["body"]["news"])
        self.ask(msg["body"]["who"], {"type": "ping"}, self.relay, self.period // 4)

    def relay(self, ok):
        if ok:
            self.node.reply(self.request, {"type": "ping_ok", "news": self.news(self.request["src"])})


main(Wrong)
