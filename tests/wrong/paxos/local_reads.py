# test: failover-partition  a node that believes it leads reads its own map
# next: send reads through the log
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def on_request(self, msg):
        if msg["body"]["type"] == "read" and self.leader.prepared:
            self.node.reply(msg, self.store.execute(msg["body"]))
        else:
            super().on_request(msg)


paxos.main(replica=Wrong)
