# test: suspect-pause  a node objects, and its incarnation stays the same
# next: did its refutation reach the others
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, ALIVE, main


class Wrong(Swim):
    def object(self, what):
        return [what[0], ALIVE]


main(Wrong)
