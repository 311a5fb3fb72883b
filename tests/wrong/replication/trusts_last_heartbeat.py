# test: failover-fence  the leader reads its own log if a majority has acknowledged its latest heartbeat
# next: confirm that it still leads
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/replication/python"))
from replication import Replica, main  # noqa: E402

HEARTBEAT_MS = 50


class Wrong(Replica):
    def on_init(self, msg):
        super().on_init(msg)
        self.round = 0
        self.node.on("ping", self.on_ping)
        self.node.on("pong", self.on_pong)
        self.heartbeat()

    def append(self, entry):
        """Entries wait for a heartbeat, so an isolated leader begins a round before its successor commits one."""
        self.extend_log([entry])
        return len(self.log)

    def heartbeat(self):
        self.replicate()
        self.round, self.heard = self.round + 1, {self.node.node_id}
        for name in self.followers():
            self.node.send(name, {"type": "ping", "round": self.round})
        self.node.timer("heartbeat", HEARTBEAT_MS, self.heartbeat)

    def on_ping(self, msg):
        self.node.send(msg["src"], {"type": "pong", "epoch": self.epoch, "round": msg["body"]["round"]})

    def on_pong(self, msg):
        if self.accept_epoch(msg["body"]["epoch"]) and msg["body"]["round"] == self.round:
            self.heard.add(msg["src"])

    def read_as_leader(self, msg):
        if len(self.heard) >= self.majority() and self.committed() == len(self.log):
            self.node.reply(msg, self.read_reply(msg, len(self.log)))
        else:
            super().read_as_leader(msg)


main(replica=Wrong)
