# test: hlc-restart  the counter and the physical part are saved in two files, in that order
# next: the node restarted in between
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Wrong(ClockSync):
    def load_timestamp(self):
        self.last = (self.node.load("physical") or 0, self.node.load("logical") or 0)

    def issue(self, msg, after):
        self.last = physical, logical = self.next_timestamp(after)
        self.node.save("logical", logical)
        self.node.save("physical", physical)
        self.node.reply(msg, {"type": msg["body"]["type"] + "_ok", "physical": physical, "logical": logical})


Wrong().node.run()
