# test: ring-storm  a crashed winner's coordinator token circles forever
# next: coordinator token keeps circling
# rule: 15, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Ring, main


class Wrong(Ring):
    def skip(self, crashed, kind, owner, distance):
        if kind == "coordinator":
            self.forward(kind, owner, distance + 1)
        else:
            super().skip(crashed, kind, owner, distance)


main(ring=Wrong)
