# test: suspect-pause  a node believes what others say of it
# next: did its refutation reach the others
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def object(self, what):
        return what


main(Wrong)
