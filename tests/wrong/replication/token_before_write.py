# test: session-lag  a write's token is the position before the write
# next: Does the token cover the write
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def append(self, entry):
        return super().append(entry) - 1


main(Wrong)
