# test: storm  a replica does not count the new_view that it broadcasts
# next: count its own
# rule: 22, 24 then 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def collect(self, block, body):
        if not (body["type"] == "new_view" and body["by"] == self.me and self.timeouts > 1):
            super().collect(block, body)


main(Wrong)
