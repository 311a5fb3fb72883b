# test: ring-crash  a crashed candidate's token circles forever
# next: whose candidate has crashed
# rule: 15, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/election/python"))
from election import Ring, main


class Wrong(Ring):
    def skip(self, crashed, kind, owner, distance):
        self.forward(kind, owner, distance + 1)


main(ring=Wrong)
