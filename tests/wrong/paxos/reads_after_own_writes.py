# test: failover-partition  the leader waits for its pending writes, and then reads its own map
# next: send reads through the log
# rule: 29
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/paxos/python"))
import paxos


class Wrong(paxos.Replica):
    def on_request(self, msg):
        if msg["body"]["type"] == "read" and self.leader.prepared and self.is_idle():
            self.node.reply(msg, self.store.execute(msg["body"]))
        else:
            super().on_request(msg)

    def is_idle(self):
        return not self.waiting and self.next_slot == self.leader.free_slot


paxos.main(replica=Wrong)
