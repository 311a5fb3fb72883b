# test: storm  a transferred state is installed without verifying its certificate
# next: transferred state
# rule: 30, 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    is_installing = False

    def is_proven(self, type, proof):
        return self.is_installing or super().is_proven(type, proof)

    def state(self, name, body):
        self.is_installing = True
        super().state(name, body)
        self.is_installing = False


main(Wrong)
