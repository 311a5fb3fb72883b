# test: storm  the timer of a refuted suspicion ends a later suspicion
# next: -
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import DEAD, SUSPECTED, Swim, main


class Wrong(Swim):
    def know(self, name, what):
        super().know(name, what)
        if what[1] == SUSPECTED:
            self.node.timer(f"suspect {name} {what[0]}", self.patience() * self.period, lambda: self.expire(name))

    def expire(self, name):
        if self.known[name][1] == SUSPECTED:
            self.know(name, [self.known[name][0], DEAD])


main(Wrong)
