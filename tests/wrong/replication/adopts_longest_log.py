# test: failover-fence  the new leader adopts the longest log, whatever its epoch
# next: Compare their epochs first
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def newest_log(self):
        return list(max((copy["log"] for copy in self.fenced.values()), key=len))


main(Wrong)
