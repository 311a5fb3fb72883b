# test: committed-abort  G1b: every write is replicated, each in its own message
# next: wrote this key several times
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def commit(self, t):
        self.clock += 1
        for step, (function, key, value) in enumerate(t.results):
            if function == "w":
                commit = {"clock": self.clock, "node": f"{self.node.node_id}.{step:02}", "writes": [[key, value]]}
                self.apply(commit)
                self.replicate(commit)

    def send_batch(self, peer):
        commit = self.outbox[peer][0]

        def on_reply(reply):
            if reply["body"]["type"] == "replicate_ok":
                self.outbox[peer].pop(0)
            if self.outbox[peer]:
                self.send_batch(peer)
        self.node.rpc(peer, {"type": "replicate", "commits": [commit]}, on_reply)


main(available=Wrong)
