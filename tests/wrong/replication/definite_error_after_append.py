# test: storm  a replaced leader tells its waiting clients that their writes failed
# next: already stored this write
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def abandon_requests(self):
        for _, msg, _ in self.waiting:
            self.node.reply_error(msg, 11, "not the leader")
        self.waiting = []


main(Wrong)
