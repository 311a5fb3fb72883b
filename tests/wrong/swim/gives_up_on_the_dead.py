# test: storm  dead members are probed only for 30 s after the last update
# next: still probe members that it has declared dead
# rule: 18, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    updated = 0

    def know(self, name, what):
        self.updated = self.node.now()
        super().know(name, what)

    def ping_dead(self):
        if self.node.now() - self.updated < 30000:
            super().ping_dead()


main(Wrong)
