# test: failover-fence  a read shares the uncommitted entry of an earlier read
# next: confirm that it still leads
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main  # noqa: E402


class Wrong(Replica):
    def read_as_leader(self, msg):
        position = len(self.log)
        if self.waiting and self.waiting[-1][0] == position and not self.log[-1]:
            self.reply_at(position, msg, lambda: self.read_reply(msg, position))
        else:
            super().read_as_leader(msg)


main(replica=Wrong)
