# test: storm  an earlier deadline does not replace the timer
# next: set for the earliest
# rule: 9, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/queue/python"))
from broker import Broker, main  # noqa: E402


class Wrong(Broker):
    pending = False

    def set_timer(self):
        if not self.pending:
            super().set_timer()
            self.pending = bool(self.in_flight())

    def expire(self):
        self.pending = False
        super().expire()


main(Wrong)
