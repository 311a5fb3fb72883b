# test: sync-majority  a follower passes requests on to n1 instead of refusing them
# next: check that it is the leader
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main


class Wrong(Replica):
    def check_leader(self, msg):
        if not self.is_leader:
            self.node.rpc("n1", dict(msg["body"]), lambda reply: self.node.reply(msg, {"type": reply["body"]["type"]}))
        return self.is_leader


main(Wrong)
