# test: session-faults  waiting reads are served in their order of arrival
# next: queue behind them
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def reply_at(self, position, msg, make_reply):
        super().reply_at(max([position] + [request[0] for request in self.waiting]), msg, make_reply)


main(Wrong)
