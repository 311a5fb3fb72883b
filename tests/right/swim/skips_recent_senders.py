# part: ping
"""A node does not probe a member that has pinged it in the last eight periods."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Frugal(Swim):
    pinged_at, has_probed = {}, False

    def ping(self, msg):
        self.pinged_at[msg["src"]] = self.node.now()
        super().ping(msg)

    def ping_one(self, name):
        if not self.has_probed or self.node.now() - self.pinged_at.get(name, -10**9) > 8 * self.period:
            self.has_probed = True
            super().ping_one(name)


main(Frugal)
