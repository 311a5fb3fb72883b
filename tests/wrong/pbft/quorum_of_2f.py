# test: view-halves  two of four are enough for it
# next: contains 2f + 1 view_change messages
# rule: 7, 8, 24
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def init(self, msg):
        super().init(msg)
        self.quorum = 2 * self.faulty


main(Wrong)
