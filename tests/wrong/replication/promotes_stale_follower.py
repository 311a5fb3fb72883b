# test: failover-stale  the new leader keeps its own log
# next: which one did it adopt
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def newest_log(self):
        return list(self.log)


main(Wrong)
