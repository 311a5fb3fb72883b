# test: storm  a member that was once dead is never probed again
# next: which nodes probed
# rule: 17, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import DEAD, Swim, main


class Wrong(Swim):
    once_dead = set()

    def know(self, name, what):
        if what[1] == DEAD and name != self.me:
            self.once_dead.add(name)
        super().know(name, what)

    def suspect(self, name):
        if name not in self.once_dead:
            super().suspect(name)


main(Wrong)
