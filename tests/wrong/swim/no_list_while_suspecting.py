# test: ping-crash  members gets error 11 while any member is suspected
# next: even while it suspects a member
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import SUSPECTED, Swim, main


class Wrong(Swim):
    def members(self, msg):
        if any(state == SUSPECTED for _, state in self.known.values()):
            self.node.reply_error(msg, 11, "the list is changing")
        else:
            super().members(msg)


main(Wrong)
