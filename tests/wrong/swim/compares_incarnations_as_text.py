# test: storm  incarnation 10 ranks below incarnation 9
# next: lead to a refutation
# rule: 18, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def is_newer(self, what, old):
        return old is None or (str(what[0]), what[1]) > (str(old[0]), old[1])


main(Wrong)
