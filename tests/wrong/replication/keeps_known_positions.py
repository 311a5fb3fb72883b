# test: failover-fence  a follower takes only the positions that it lacks from a new leader's log
# next: -
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def replace_log(self, entries):
        super().replace_log(entries if self.is_leader else self.log[:len(entries)] + entries[len(self.log):])


main(Wrong)
