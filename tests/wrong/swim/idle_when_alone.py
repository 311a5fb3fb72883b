# test: storm  a node without live members probes no dead one either
# next: still probe members that it has declared dead
# rule: 18, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ping_dead(self):
        if self.others():
            super().ping_dead()


main(Wrong)
