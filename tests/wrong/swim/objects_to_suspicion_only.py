# test: return-node  who hears that it is dead thinks of its former life
# next: refute it with a higher incarnation
# rule: 16
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, SUSPECTED, main


class Wrong(Swim):
    def object(self, what):
        return super().object(what) if what[1] == SUSPECTED else what

    def has_left(self):
        return False


main(Wrong)
