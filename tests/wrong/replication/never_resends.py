# test: async-partition  the leader sends entries only when a client writes
# next: resend each write until it is acknowledged
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def replicate(self):
        super().replicate()
        self.node.cancel_timer("replicate")


main(Wrong)
