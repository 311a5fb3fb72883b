# test: view-halves  a replica moves on to the next view although no quorum has requested this one
# next: only once 2f + 1 replicas
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def wait_for_view(self):
        if self.node.now() >= self.until:
            self.change_view(self.view + 1)
        else:
            self.say_view_change()


main(Wrong)
