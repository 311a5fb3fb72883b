# test: return-half  the timer of a suspicion has the same name for all nodes, so the next one takes its place
# next: canceled or repeatedly restarted
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main, SUSPECTED


class Wrong(Swim):
    def know(self, name, what):
        self.known[name] = what
        self.told[name] = 0
        if what[1] == SUSPECTED:
            self.node.timer("suspicion", self.patience() * self.period, lambda: self.bury(name, what))


main(Wrong)
