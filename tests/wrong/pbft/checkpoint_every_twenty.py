# test: checkpoint-log  only every second checkpoint is announced
# next: is the interval
# rule: 15
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def say(self, type, view, number, digest, **more):
        if type != "checkpoint" or number % 20 == 0:
            super().say(type, view, number, digest, **more)


main(Wrong)
