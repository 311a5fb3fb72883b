# test: failover-fence  the leader answers reads without contacting a majority
# next: confirm that it still leads
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def read_as_leader(self, msg):
        self.reply_at(len(self.log), msg, lambda: self.read_reply(msg, self.committed()))


main(Wrong)
