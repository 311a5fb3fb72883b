# test: failover-stale  the new leader counts itself for the majority, but compares only the logs in the replies
# next: Which logs did it compare
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def newest_log(self):
        del self.fenced[self.node.node_id]
        return super().newest_log()


main(Wrong)
