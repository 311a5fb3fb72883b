# test: storm  a suspicion starts no timer if the member was last known as dead
# next: every suspicion start a timer
# rule: 17, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import DEAD, SUSPECTED, Swim, main


class Wrong(Swim):
    def know(self, name, what):
        if what[1] == SUSPECTED and name in self.known and self.known[name][1] == DEAD:
            self.known[name], self.told[name] = what, 0
        else:
            super().know(name, what)


main(Wrong)
