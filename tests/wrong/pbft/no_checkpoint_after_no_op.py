# test: storm  no checkpoint is announced if the tenth sequence number is a no-op
# next: after it too
# rule: 15
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def say(self, type, view, number, digest, **more):
        if type != "checkpoint" or self.decided.get(number) != "null":
            super().say(type, view, number, digest, **more)


main(Wrong)
