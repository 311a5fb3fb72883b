# test: suspect-pause  when the time of a suspicion is over, nobody looks whether it still stands
# next: old suspicion timer still running
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, DEAD, main


class Wrong(Swim):
    def bury(self, name, what):
        self.know(name, [self.known[name][0], DEAD])


main(Wrong)
