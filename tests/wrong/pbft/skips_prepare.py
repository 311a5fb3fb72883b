# test: view-prepared  it commits to what the primary says, without asking the others
# next: Did each have 2f + 1 matching votes
# rule: 7
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import NOTHING, Replica, main


class Wrong(Replica):
    def look(self, number):
        digest = self.orders.get((self.view, number))
        if self.active and digest is not None and self.is_acceptable(number, digest):
            self.say_once("commit", number, digest)


main(Wrong)
