# test: join-again  who leaves tells nobody
# next: announce that it is leaving
# rule: 22
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, DEAD, main


class Wrong(Swim):
    def leave(self, msg):
        self.know(self.me, [self.known[self.me][0], DEAD])
        self.node.reply(msg, {"type": "leave_ok"})


main(Wrong)
