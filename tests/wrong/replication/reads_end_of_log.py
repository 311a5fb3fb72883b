# test: failover-fence  a read waits for its commit, but returns the value at the end of the log
# next: at its own position
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def read_reply(self, msg, position):
        return super().read_reply(msg, len(self.log))


main(Wrong)
