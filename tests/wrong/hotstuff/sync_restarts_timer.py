# test: storm  each sync restarts the timer, even with an old QC
# next: A repeated proposal or QC
# rule: 20
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
from hotstuff import Replica, main


class Wrong(Replica):
    def on_sync(self, msg):
        super().on_sync(msg)
        if self.timer_view:
            self.start_timer()


main(Wrong)
