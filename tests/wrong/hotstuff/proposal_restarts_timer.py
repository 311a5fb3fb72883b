# test: storm  each proposal for the current view restarts the timer, like a heartbeat
# next: A repeated proposal
# rule: 20
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_proposal(self, msg):
        super().on_proposal(msg)
        if self.timer_view and msg["body"].get("view") == self.view():
            self.start_timer()


main(Wrong)
