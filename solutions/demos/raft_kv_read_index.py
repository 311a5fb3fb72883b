"""The correct node of puzzle-etcd: reads by ReadIndex (Ongaro's thesis, section 6.4), which writes nothing."""
from raft_kv_local_reads import DrawnRequests, raft_kv


class ReadIndex(DrawnRequests):
    def __init__(self, node):
        super().__init__(node)
        self.round = 0
        self.confirmed: dict[str, int] = {}  # by peer: the latest round that it has answered
        self.reads: dict[int, dict] = {}     # by round
        node.on("confirm", self.from_peer(self.on_confirm))
        node.on("confirm_ok", self.from_peer(self.on_confirmed))

    def read(self, msg):
        if self.term_at(self.commit) == self.term:
            self.answer_once_a_majority_confirms(msg)
        else:
            self.propose(msg)

    def answer_once_a_majority_confirms(self, msg: dict) -> None:
        self.round += 1
        self.reads[self.round] = msg
        self.ask_peers()

    def heartbeat(self):
        super().heartbeat()
        self.ask_peers()

    def ask_peers(self) -> None:
        for peer in self.peers if self.reads else []:
            self.node.send(peer, {"type": "confirm", "term": self.term, "round": self.round})

    def on_confirm(self, src: str, body: dict) -> None:
        self.node.send(src, {"type": "confirm_ok", "term": self.term, "asked": body["term"], "round": body["round"]})

    def on_confirmed(self, src: str, body: dict) -> None:
        if self.role != "leader" or body["asked"] != self.term:
            return
        self.confirmed[src] = max(self.confirmed.get(src, 0), body["round"])
        for number in list(self.reads):
            if 1 + sum(latest >= number for latest in self.confirmed.values()) >= self.majority():
                msg = self.reads.pop(number)
                self.node.reply(msg, self.store.execute(msg["body"]))

    def give_up_waiting(self):
        super().give_up_waiting()
        while self.reads:
            self.refuse(self.reads.popitem()[1])


if __name__ == "__main__":
    raft_kv.main(ReadIndex)
