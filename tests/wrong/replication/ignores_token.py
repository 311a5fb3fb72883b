# test: session-lag  a follower answers a read without waiting for the token's position
# next: token
# rule: 9, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def read_in_session(self, msg):
        self.node.reply(msg, self.read_reply(msg, len(self.log)))


main(Wrong)
