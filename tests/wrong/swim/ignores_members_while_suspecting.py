# test: suspect-pause  members gets no reply while any member is suspected
# next: even while it suspects a member
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import SUSPECTED, Swim, main


class Wrong(Swim):
    def members(self, msg):
        if all(state != SUSPECTED for _, state in self.known.values()):
            super().members(msg)


main(Wrong)
