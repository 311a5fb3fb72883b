# test: session-lag  only the newest 32 waiting reads are kept
# next: keep all of them
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def reply_at(self, position, msg, make_reply):
        super().reply_at(position, msg, make_reply)
        self.waiting = self.waiting[-32:]


main(Wrong)
