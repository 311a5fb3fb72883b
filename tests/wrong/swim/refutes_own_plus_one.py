# test: storm  a refutation adds 1 to its own incarnation, not to that of the update
# next: incarnation
# rule: 18, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import ALIVE, Swim, main


class Wrong(Swim):
    def object(self, what):
        return [self.known[self.me][0] + 1, ALIVE]


main(Wrong)
