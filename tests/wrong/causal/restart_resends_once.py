# test: leaders-restart  after a restart, writes are sent once more, without a timer
# next: even after a restart
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def on_init(self, msg):
        super().on_init(msg)
        self.node.cancel_timer("resend")
        self.timer_is_set = False


main(Wrong)
