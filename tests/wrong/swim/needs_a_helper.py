# test: storm  without a helper to ask, a failed ping has no consequence
# next: when the probe timed out
# rule: 17, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ask_others(self, name):
        if len(self.others()) > 1:
            super().ask_others(name)


main(Wrong)
