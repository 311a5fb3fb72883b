# test: phases-one  a pre_prepare that came before its request gets no vote
# next: when it arrives
# rule: 6, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def request(self, msg):
        self.look_again = lambda: None
        super().request(msg)
        del self.look_again


main(Wrong)
