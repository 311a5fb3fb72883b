# test: traitor-made-up  it votes again for a sequence number that a checkpoint has made it forget
# next: at or below its stable checkpoint
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_near(self, number):
        return number <= self.stable["number"] + 3 * self.interval


main(Wrong)
