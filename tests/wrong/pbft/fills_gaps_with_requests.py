# test: view-prepared  a new primary gives a gap to a waiting request, and the backups accept that
# next: fill gaps with "null"
# rule: 26
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def say(self, type, view, number, digest, **more):
        if type == "pre_prepare" and digest == "null":
            digest = next((waiting for waiting in self.waiting if waiting not in self.ordered), digest)
            self.ordered.add(digest)
        super().say(type, view, number, digest, **more)

    def is_acceptable(self, number, digest):
        return self.carried.get(number) == "null" or super().is_acceptable(number, digest)


main(Wrong)
