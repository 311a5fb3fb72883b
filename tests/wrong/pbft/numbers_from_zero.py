# test: phases-order  its first number is 0
# next: that it starts at 1
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def init(self, msg):
        super().init(msg)
        self.next = 0


main(Wrong)
