# test: view-prepared  a new primary orders nothing at a number without a certificate
# next: what did the new views assign to it
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import NOTHING, Replica, main


class Wrong(Replica):
    def say(self, kind, view, number, digest, *args, **more):
        if kind != "pre_prepare" or digest != NOTHING:
            return super().say(kind, view, number, digest, *args, **more)


main(Wrong)
