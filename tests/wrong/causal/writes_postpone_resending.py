# test: deps-independent  each write restarts the timer for resending
# next: restart the timer
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def set_timer(self):
        self.timer_is_set = False
        super().set_timer()


main(Wrong)
