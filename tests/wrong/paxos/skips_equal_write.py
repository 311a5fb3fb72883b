# test: failover-partition  the leader acknowledges a write of the current value without a slot
# next: without replicating it
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def on_request(self, msg):
        body = msg["body"]
        if self.leader.prepared and body["type"] == "write" and self.store.data.get(str(body["key"])) == body["value"]:
            self.node.reply(msg, {"type": "write_ok"})
        else:
            super().on_request(msg)


paxos.main(replica=Wrong)
