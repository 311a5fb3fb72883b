# test: storm  when a view change times out, it jumps to the highest view that any replica has requested
# next: request exactly the next one
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def wait_for_view(self):
        has_quorum = sum(body["view"] >= self.view for body in self.changes.values()) >= self.quorum
        if has_quorum and self.node.now() >= self.until:
            highest = max(body["view"] for body in self.changes.values())
            self.change_view(max(self.view + 1, highest))
        else:
            super().wait_for_view()


main(Wrong)
