# test: return-node  a node that hears of a suspicion starts no timer, and relies on the accuser
# next: only on the node that raised the suspicion
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import SUSPECTED, Swim, main


class Wrong(Swim):
    accusing = False

    def suspect(self, name):
        self.accusing = True
        super().suspect(name)
        self.accusing = False

    def know(self, name, what):
        super().know(name, what)
        if what[1] == SUSPECTED and not self.accusing:
            self.node.cancel_timer("suspect " + name)


main(Wrong)
