# test: storm  leave stops the timer, and join does not start it again
# next: which nodes probed
# rule: 4, 2 then 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def tick(self):
        if not self.has_left():
            super().tick()


main(Wrong)
