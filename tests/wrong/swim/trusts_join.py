# test: ping-garbage  `join` is carried out as it comes
# next: n1 exited with status 1
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, ALIVE, main


class Wrong(Swim):
    def join(self, msg):
        to = msg["body"]["to"]
        self.know(self.me, [self.known[self.me][0] + 1, ALIVE])
        self.ask(to, {"type": "hello"}, lambda ok: self.node.reply(msg, {"type": "join_ok"}), self.period)


main(Wrong)
