# test: ping-calm  in each period every node pings every other one
# next: sent to every node
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def tick(self):
        self.node.timer("period", self.period, self.tick)
        for name in self.others():
            self.ping_one(name)


main(Wrong)
