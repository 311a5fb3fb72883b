# test: log-garbage  a follower refuses a request before it validates it
# next: check each field first
# rule: 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def on_request(self, msg):
        if self.parse(msg["body"]) is None and self.node.node_id != self.node.node_ids[0]:
            self.node.reply(msg, paxos.error(11, "not the leader"))
        else:
            super().on_request(msg)


paxos.main(replica=Wrong)
