# test: read-leader-cut  ReadIndex: a new leader serves reads before it commits an entry of its own term
# next: commit an entry from its own term before serving reads
# source: https://github.com/etcd-io/etcd/issues/7331  rule 9
# rule: 9
import importlib
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
kv = importlib.import_module("raft-kv")


class Wrong(kv.RaftKv):
    def __init__(self, node):
        super().__init__(node)
        self.round, self.confirmed, self.reads = 0, {}, {}  # peer -> its latest round; round -> request
        node.on("confirm", self.from_peer(self.on_confirm))
        node.on("confirm_ok", self.from_peer(self.on_confirmed))

    def read(self, msg):
        self.round += 1  # the mistake: no wait until self.term_at(self.commit) == self.term
        self.reads[self.round] = msg
        self.ask_peers()

    def heartbeat(self):
        super().heartbeat()
        self.ask_peers()

    def ask_peers(self):
        for peer in self.peers if self.reads else []:
            self.node.send(peer, {"type": "confirm", "term": self.term, "round": self.round})

    def on_confirm(self, src, body):
        self.node.send(src, {"type": "confirm_ok", "term": self.term, "asked": body["term"], "round": body["round"]})

    def on_confirmed(self, src, body):
        if self.role == "leader" and body["asked"] == self.term:
            self.confirmed[src] = max(self.confirmed.get(src, 0), body["round"])
            for number in list(self.reads):
                if 1 + sum(latest >= number for latest in self.confirmed.values()) >= self.majority():
                    msg = self.reads.pop(number)
                    self.node.reply(msg, self.store.execute(msg["body"]))

    def give_up_waiting(self):
        super().give_up_waiting()
        while self.reads:
            self.node.reply_error(self.reads.popitem()[1], 0, "leadership lost")


kv.main(Wrong)
