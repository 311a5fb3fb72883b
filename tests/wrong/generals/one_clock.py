# test: storm  all campaigns count their rounds from the latest request
# next: late
# rule: 12, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
from generals import General


class Wrong(General):
    def is_in_time(self, campaign, path):
        return self.node.now() - max(c.start_ms for c in self.campaigns.values()) <= len(path) * 400


Wrong().node.run()
