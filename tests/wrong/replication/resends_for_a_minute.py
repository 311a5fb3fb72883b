# test: async-partition  the leader stops resending a minute after the last write
# next: keep resending
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    written_at = 0

    def append(self, entry):
        self.written_at = self.node.now()
        return super().append(entry)

    def replicate(self):
        if self.node.now() - self.written_at < 60000:
            super().replicate()


main(Wrong)
