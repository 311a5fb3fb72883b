# test: traitor-made-up  the window has 1,000 sequence numbers
# next: high watermark
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_near(self, number):
        return self.stable["number"] < number <= self.stable["number"] + 1000


main(Wrong)
