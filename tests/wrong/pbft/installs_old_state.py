# test: storm  a state is installed even if the replica is past it
# next: arrives again later
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def state(self, name, body):
        executed, self.executed = self.executed, -1
        super().state(name, body)
        if self.executed < 0:
            self.executed = executed


main(Wrong)
