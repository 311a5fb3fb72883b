# test: session-lag  a read returns the client's token, not the position that it read
# next: everything that the client has read
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def read_reply(self, msg, position):
        return dict(super().read_reply(msg, position), token=msg["body"].get("token"))


main(Wrong)
