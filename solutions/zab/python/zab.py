"""zab: a key-value store on ZooKeeper's atomic broadcast.

The phases are those of Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems"
(2011): 1 is discovery, 2 is synchronization and 3 is broadcast. As in ZooKeeper, the election prefers the most recent
history, so the leader never has to fetch one.

    History     what a voter saves: two epochs and its transactions
    Store       the state machine
    Replica     delivers committed transactions and replies to clients. It is either of:
      Voter     which takes part in an Election, and then follows or runs a Leader
      Observer  which only learns what is committed

Zab assumes TCP. Here a follower that notices a gap asks to be synchronized again, as it would after reconnecting."""
from __future__ import annotations

import json
import os
import sys
from typing import Any

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab
from dlab_validate import reject_malformed

Json = dict[str, Any]
Vote = tuple[int, int, int]  # a candidate's current epoch, last zxid and index. The greatest wins.

EPOCH = 1_000_000  # a zxid is epoch * EPOCH + counter
TICK_MS = 100      # the period of pings and retransmissions
TIMEOUT_MS = 400
FINALIZE_MS = 50   # how long a quorum of votes waits for a better one
INFORM_TXNS = 100
SEGMENT_TXNS = 100
FIELDS = {"read": "key:any", "write": "key:any value:any", "cas": "key:any from:any to:any"}


def error(code: int, text: str) -> Json:
    return {"type": "error", "code": code, "text": text}


def label(zxid: int) -> str:
    return f"{zxid // EPOCH}:{zxid % EPOCH}"


class History:
    """The transactions in zxid order. Every change is saved before a message reveals it."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        saved = node.load("history") or {"accepted_epoch": 0, "current_epoch": 0, "segments": 0, "start": 0, "txns": []}
        self.accepted_epoch: int = saved["accepted_epoch"]  # the last promise; f.p in the paper
        self.current_epoch: int = saved["current_epoch"]    # the last synchronization; f.a
        self.segments: int = saved["segments"]  # files that hold the transactions before `start`
        self.start: int = saved["start"]
        self.txns: list[Json] = []
        for part in [*(node.load(f"segment-{number}") for number in range(self.segments)), saved]:
            self.txns[part["start"]:] = part["txns"]
        self.show_epochs()
        self.show_from(0)

    def zxid_at(self, length: int) -> int:
        return int(self.txns[length - 1]["zxid"]) if length else 0

    def last(self) -> int:
        return self.zxid_at(len(self.txns))

    def position(self) -> tuple[int, int]:
        """Orders histories by how recent they are."""
        return self.current_epoch, self.last()

    def next_zxid(self) -> int:
        return max(self.last(), self.current_epoch * EPOCH) + 1

    def length_through(self, zxid: int) -> int:
        length = len(self.txns)
        while self.zxid_at(length) > zxid:
            length -= 1
        return length

    def contains(self, zxid: int) -> bool:
        return self.zxid_at(self.length_through(zxid)) == zxid

    def promise(self, epoch: int) -> None:
        self.accepted_epoch = epoch
        self.save()
        self.show_epochs()

    def append(self, txns: list[Json]) -> None:
        self.txns += txns
        self.save()
        self.show_from(len(self.txns) - len(txns))

    def truncate(self, after: int) -> None:
        length = self.length_through(after)
        if length < len(self.txns):
            self.node.log(f"truncated its history after zxid {label(after)}")
        for i in range(length, len(self.txns)):
            self.node.show("log", i + 1)
        del self.txns[length:]
        self.start = min(self.start, length)

    def adopt(self, epoch: int, after: int, txns: list[Json]) -> None:
        """One save, so that a crash cannot leave the new epoch with the old transactions."""
        self.accepted_epoch = self.current_epoch = epoch
        self.truncate(after)
        self.append(txns)
        self.show_epochs()

    def save(self) -> None:
        """Writes only the end of the history. Once that is long, it becomes a segment, which never changes."""
        end: Json = {"start": self.start, "txns": self.txns[self.start:]}
        self.node.save("history", {"accepted_epoch": self.accepted_epoch, "current_epoch": self.current_epoch,
                                   "segments": self.segments, **end})
        if len(self.txns) - self.start >= SEGMENT_TXNS:
            self.node.save(f"segment-{self.segments}", end)
            self.segments, self.start = self.segments + 1, len(self.txns)

    def show_epochs(self) -> None:
        for name, epoch in (("accepted", self.accepted_epoch), ("current", self.current_epoch)):
            if epoch:
                self.node.show("epoch", name, str(epoch), tone=epoch)

    def show_from(self, first: int) -> None:
        for index, txn in enumerate(self.txns[first:], first + 1):
            self.node.show("log", index, label(txn["zxid"]), tone=txn["zxid"] // EPOCH)


class Store:
    """The primary turns a request into a state change, which every replica applies without deciding anything."""

    def __init__(self) -> None:
        self.data: dict[str, Any] = {}
        self.sessions: dict[str, Json] = {}  # each session's last change

    def copy(self) -> Store:
        other = Store()
        other.data, other.sessions = dict(self.data), dict(self.sessions)
        return other

    def has_executed(self, request: Json) -> bool:
        return request["session"] in self.sessions and request["seq"] <= self.sessions[request["session"]]["seq"]

    def result(self, request: Json) -> Json:
        change = self.sessions[request["session"]]
        return dict(change["reply"]) if change["seq"] == request["seq"] else error(13, "the session has moved on")

    def read(self, request: Json, reply_type: str) -> Json:
        key = json.dumps(request["key"], sort_keys=True)
        return {"type": reply_type, "value": self.data[key]} if key in self.data else error(20, "no such key")

    def execute(self, request: Json) -> Json:
        change = {"session": request["session"], "seq": request["seq"]}
        found = self.read(request, "read_ok")
        if request["type"] == "write":
            return {**change, "key": request["key"], "value": request["value"], "reply": {"type": "write_ok"}}
        if request["type"] == "read" or found["type"] == "error":
            return {**change, "reply": found}
        if found["value"] != request["from"]:
            return {**change, "reply": error(22, "the value differs")}
        return {**change, "key": request["key"], "value": request["to"], "reply": {"type": "cas_ok"}}

    def apply(self, change: Json) -> None:
        self.sessions[change["session"]] = change
        if "key" in change:
            self.data[json.dumps(change["key"], sort_keys=True)] = change["value"]


class Replica:
    def __init__(self, node: dlab.Node, history: History) -> None:
        self.node, self.history = node, history
        self.observers = [name for name in node.node_ids if name in node.config.get("observers", [])]
        self.voters = [name for name in node.node_ids if name not in self.observers]
        self.store = Store()
        self.delivered = 0  # a length of the history
        self.leader: str | None = None
        self.deadline = 0
        self.waiting: dict[tuple[str, int], Json] = {}  # requests, by session and seq
        for name in FIELDS:
            node.on(name, self.on_request)
        node.on("get_leader", self.on_get_leader)
        node.on("local_read", self.on_local_read)

    def extend_deadline(self) -> None:
        self.deadline = self.node.now() + TIMEOUT_MS

    def known_leader(self) -> str | None:
        return self.leader if self.node.now() < self.deadline else None

    def on_get_leader(self, msg: Json) -> None:
        leader = self.known_leader()
        self.node.reply(msg, {"type": "get_leader_ok", "leader": leader} if leader else error(11, "no leader"))

    def on_local_read(self, msg: Json) -> None:
        if not reject_malformed(self.node, msg, "key:any"):
            self.node.reply(msg, self.store.read(msg["body"], "local_read_ok"))

    def on_request(self, msg: Json) -> None:
        if reject_malformed(self.node, msg, FIELDS[msg["body"]["type"]] + " session:text seq:int"):
            return
        if self.store.has_executed(msg["body"]):
            self.node.reply(msg, self.store.result(msg["body"]))
        else:
            self.submit(msg)

    def submit(self, msg: Json) -> None:
        self.node.reply(msg, {**error(11, "not the primary"), "leader": self.known_leader()})

    def deliver_through(self, zxid: int) -> None:
        for txn in self.history.txns[self.delivered:self.history.length_through(zxid)]:
            self.delivered += 1
            self.deliver(txn)

    def deliver(self, txn: Json) -> None:
        zxid, change = txn["zxid"], txn["value"]
        self.store.apply(change)
        self.node.apply({"zxid": zxid, "index": self.delivered, "command": label(zxid), "term": zxid // EPOCH})
        request = self.waiting.pop((change["session"], change["seq"]), None)
        if request:
            self.node.reply(request, change["reply"])


class Election:
    """ZooKeeper's Fast Leader Election. It only suggests a leader: safety comes from discovery."""

    def __init__(self, voter: Voter) -> None:
        self.voter, self.node = voter, voter.node
        self.round = 0
        self.vote: Vote = (0, 0, 0)
        self.votes: dict[str, Vote] = {}
        self.finalizing = False

    def own_vote(self) -> Vote:
        return (*self.voter.history.position(), self.node.node_ids.index(self.node.node_id))

    def better(self, a: Vote, b: Vote) -> Vote:
        return max(a, b)

    def candidate(self) -> str:
        return self.node.node_ids[self.vote[2]]

    def start(self, number: int, suggested: Vote = (0, 0, 0)) -> None:
        self.round, self.votes = number, {}
        self.cast(self.better(self.own_vote(), suggested))

    def cast(self, vote: Vote) -> None:
        self.vote = self.votes[self.node.node_id] = vote
        self.finalizing = False
        self.send(self.voter.peers)
        self.count()

    def send(self, names: list[str]) -> None:
        for name in names:
            self.node.send(name, {"type": "vote", "round": self.round, "leader": self.candidate(),
                                  "epoch": self.vote[0], "zxid": self.vote[1]})

    def on_vote(self, msg: Json) -> None:
        body = msg["body"]
        vote = (body["epoch"], body["zxid"], self.node.node_ids.index(body["leader"]))
        if body["round"] < self.round:
            self.send([msg["src"]])
            return
        if body["round"] > self.round:
            self.start(body["round"], vote)
        elif self.better(self.vote, vote) != self.vote:
            self.cast(vote)
        self.votes[msg["src"]] = vote
        self.count()

    def count(self) -> None:
        supporters = {name for name, vote in self.votes.items() if vote == self.vote}
        if self.voter.is_quorum(supporters) and not self.finalizing:
            self.finalizing = True
            self.node.timer("finalize", FINALIZE_MS, self.finalize)

    def finalize(self) -> None:
        if self.finalizing and self.voter.leader is None:
            self.voter.set_leader(self.candidate())


class Leader:
    """One attempt to lead one epoch. It ends when the voter's deadline passes without word from a quorum."""

    def __init__(self, voter: Voter) -> None:
        self.voter, self.node, self.history = voter, voter.node, voter.history
        self.epoch = 0
        self.accepted_epochs = {self.node.node_id: self.history.accepted_epoch}
        self.promised: dict[str, int] = {}  # follower -> its last zxid
        self.acked: dict[str, int] = {}     # synchronized voter -> the last zxid that it has saved
        self.heard: set[str] = set()        # since the deadline was last extended
        self.speculative: Store | None = None  # the state after all proposals; None until the epoch is established

    def is_discovered(self) -> bool:
        return bool(self.acked)

    def is_established(self) -> bool:
        return self.speculative is not None

    # Phase 1, discovery

    def on_follower_info(self, msg: Json) -> None:
        if self.is_discovered() and msg["body"]["accepted_epoch"] > self.epoch:
            self.voter.look()  # that node can only follow a later epoch
        elif self.is_discovered():
            self.synchronize(msg["src"], msg["body"]["zxid"])
        elif self.epoch:
            self.node.send(msg["src"], {"type": "new_epoch", "epoch": self.epoch})
        else:
            self.accepted_epochs[msg["src"]] = msg["body"]["accepted_epoch"]
            self.propose_epoch()

    def propose_epoch(self) -> None:
        if not self.voter.is_quorum(set(self.accepted_epochs)):
            return
        self.epoch = max(self.accepted_epochs.values()) + 1
        self.history.promise(self.epoch)
        self.voter.extend_deadline()
        for name in self.voter.peers:
            if name in self.accepted_epochs:
                self.node.send(name, {"type": "new_epoch", "epoch": self.epoch})
        self.finish_discovery()

    def on_ack_epoch(self, msg: Json) -> None:
        body = msg["body"]
        if body["epoch"] != self.epoch:
            return
        if self.is_discovered():
            self.synchronize(msg["src"], body["zxid"])
        elif self.is_behind(body):
            self.voter.look()
        else:
            self.promised[msg["src"]] = body["zxid"]
            self.finish_discovery()

    def is_behind(self, promise: Json) -> bool:
        return (promise["current_epoch"], promise["zxid"]) > self.history.position()

    def finish_discovery(self) -> None:
        if not self.voter.is_quorum({self.node.node_id, *self.promised}):
            return
        self.history.adopt(self.epoch, self.history.last(), [])
        self.voter.extend_deadline()
        for name, zxid in self.promised.items():
            self.synchronize(name, zxid)
        self.record_ack(self.node.node_id, self.history.last())

    # Phase 2, synchronization

    def synchronize(self, name: str, zxid: int) -> None:
        """ZooKeeper's TRUNC, DIFF and NEWLEADER in one message."""
        shared = self.history.length_through(zxid)
        self.node.send(name, {"type": "new_leader", "epoch": self.epoch, "after": self.history.zxid_at(shared),
                              "txns": self.history.txns[shared:]})

    def on_ack(self, msg: Json) -> None:
        if msg["body"]["epoch"] == self.epoch:
            self.record_ack(msg["src"], msg["body"]["zxid"])

    on_ack_leader = on_ack  # both say how much of this epoch's history the sender has saved

    def record_ack(self, name: str, zxid: int) -> None:
        self.acked[name] = max(zxid, self.acked.get(name, 0))
        self.heard.add(name)
        if self.voter.is_quorum(self.heard):
            self.heard = {self.node.node_id}
            self.voter.extend_deadline()
        if self.voter.is_quorum(set(self.acked)):
            self.commit(self.quorum_zxid())
            if not self.is_established():
                self.establish()

    def establish(self) -> None:
        """Primary integrity: the initial history is delivered before anything is proposed on top of it."""
        self.speculative = self.voter.store.copy()
        self.node.log(f"established epoch {self.epoch} as its primary")
        self.node.state({"role": "leader", "term": self.epoch})

    # Phase 3, broadcast

    def propose(self, request: Json) -> None:
        if self.speculative is None or self.speculative.has_executed(request):
            return
        txn: Json = {"zxid": self.history.next_zxid(), "value": self.speculative.execute(request)}
        self.speculative.apply(txn["value"])
        self.history.append([txn])
        for name in self.voter.peers:
            self.node.send(name, {"type": "propose", **txn})
        self.record_ack(self.node.node_id, txn["zxid"])

    def quorum_zxid(self) -> int:
        return sorted(self.acked.values(), reverse=True)[self.voter.quorum() - 1]

    def committed(self) -> int:
        return self.history.zxid_at(self.voter.delivered)

    def commit(self, zxid: int) -> None:
        before = self.committed()
        if zxid <= before:
            return
        self.voter.deliver_through(zxid)
        for name in self.voter.peers:
            self.node.send(name, {"type": "commit", "epoch": self.epoch, "zxid": zxid})
        for name in self.voter.observers:
            self.inform(name, before)

    def on_observer_info(self, msg: Json) -> None:
        self.inform(msg["src"], msg["body"]["zxid"])

    def inform(self, name: str, after: int) -> None:
        txns = self.history.txns[self.history.length_through(after):self.voter.delivered]
        if txns:
            self.node.send(name, {"type": "inform", "after": after, "txns": txns[:INFORM_TXNS]})

    def ping(self) -> None:
        if not self.is_discovered():
            return
        for name in self.voter.peers + self.voter.observers:
            self.node.send(name, {"type": "ping", "round": self.voter.election.round, "epoch": self.epoch,
                                  "last": self.history.last(), "committed": self.committed()})
        self.record_ack(self.node.node_id, self.history.last())


class Voter(Replica):
    """It is looking while it has no leader. Otherwise it leads or follows."""

    def __init__(self, node: dlab.Node, history: History, election: type[Election], leader: type[Leader]) -> None:
        super().__init__(node, history)
        self.peers = [name for name in self.voters if name != node.node_id]
        self.election, self.new_leadership = election(self), leader
        self.leadership: Leader | None = None
        self.promised_to: tuple[int, str] | None = None  # lets it repeat a lost ack_epoch
        self.synchronized = False  # with the present leader
        for name in ("vote", "follower_info", "new_epoch", "new_leader", "propose", "commit", "ping"):
            node.on(name, getattr(self, f"on_{name}"))
        for name in ("ack_epoch", "ack_leader", "ack", "observer_info"):
            node.on(name, self.pass_to_leadership)
        self.look()
        node.timer("tick", TICK_MS, self.tick)

    def pass_to_leadership(self, msg: Json) -> None:
        if self.leadership:
            getattr(self.leadership, f"on_{msg['body']['type']}")(msg)

    def quorum(self) -> int:
        return len(self.voters) // 2 + 1

    def is_quorum(self, names: set[str]) -> bool:
        return len(names) >= self.quorum()

    def tick(self) -> None:
        self.node.timer("tick", TICK_MS, self.tick)
        if self.leader is None:
            self.election.send(self.peers)
        elif self.has_timed_out():
            self.look()
        elif self.leadership:
            self.leadership.ping()
        else:
            self.retry_discovery()

    def has_timed_out(self) -> bool:
        return self.node.now() >= self.deadline

    def look(self) -> None:
        self.set_leader(None)
        self.election.start(self.election.round + 1)

    def set_leader(self, leader: str | None) -> None:
        for request in self.waiting.values():
            self.node.reply(request, error(13, "the leader stepped down, so the outcome is unknown"))
        self.waiting = {}
        self.leader = leader
        self.node.log(f"its leader is {leader}" if leader else "has no leader: looking for one")
        self.leadership = self.new_leadership(self) if leader == self.node.node_id else None
        self.synchronized = False
        self.extend_deadline()
        self.node.state({"role": "candidate" if self.leadership else "follower" if leader else "looking"})
        if self.leadership:
            self.leadership.propose_epoch()
        elif leader:
            self.send_info(leader)

    def submit(self, msg: Json) -> None:
        if self.leadership and self.leadership.is_established():
            self.waiting[msg["body"]["session"], msg["body"]["seq"]] = msg
            self.leadership.propose(msg["body"])
        else:
            super().submit(msg)

    def on_vote(self, msg: Json) -> None:
        if msg["src"] == self.leader and msg["body"]["round"] > self.election.round:
            self.set_leader(None)  # the leader has stepped down
        if self.leader is None:
            self.election.on_vote(msg)

    def on_follower_info(self, msg: Json) -> None:
        """The sender may have seen the end of the election first."""
        is_winning = msg["body"]["round"] == self.election.round and self.election.candidate() == self.node.node_id
        if self.leader is None and is_winning:
            self.set_leader(self.node.node_id)
        if self.leadership:
            self.leadership.on_follower_info(msg)

    # The follower's side of the three phases

    def send_info(self, leader: str) -> None:
        self.node.send(leader, {"type": "follower_info", "round": self.election.round,
                                "accepted_epoch": self.history.accepted_epoch, "zxid": self.history.last()})

    def retry_discovery(self) -> None:
        if self.leader and not self.synchronized:
            self.send_info(self.leader)

    def on_new_epoch(self, msg: Json) -> None:
        epoch = msg["body"]["epoch"]
        if msg["src"] != self.leader or not self.may_promise(epoch, msg["src"]):
            return
        self.history.promise(epoch)
        self.promised_to = (epoch, msg["src"])
        self.extend_deadline()
        self.node.send(msg["src"], {"type": "ack_epoch", "epoch": epoch, "current_epoch": self.history.current_epoch,
                                    "zxid": self.history.last()})

    def may_promise(self, epoch: int, leader: str) -> bool:
        accepted = self.history.accepted_epoch
        return epoch > accepted or (epoch == accepted and self.promised_to == (epoch, leader))

    def on_new_leader(self, msg: Json) -> None:
        epoch, after, txns = (msg["body"][field] for field in ("epoch", "after", "txns"))
        if msg["src"] != self.leader or epoch < self.history.accepted_epoch or not self.history.contains(after):
            return
        if self.is_newer(epoch, txns[-1]["zxid"] if txns else after):
            self.history.adopt(epoch, after, txns)
        self.synchronized = True
        self.acknowledge("ack_leader", msg)

    def is_newer(self, epoch: int, last: int) -> bool:
        """A delayed new_leader must not remove proposals of its own epoch."""
        return (epoch, last) > self.history.position()

    def follows(self, msg: Json, epoch: int) -> bool:
        return msg["src"] == self.leader and epoch == self.history.current_epoch == self.history.accepted_epoch

    def acknowledge(self, kind: str, msg: Json) -> None:
        self.extend_deadline()
        self.node.send(msg["src"], {"type": kind, "epoch": self.history.current_epoch, "zxid": self.history.last()})

    def on_propose(self, msg: Json) -> None:
        zxid = msg["body"]["zxid"]
        if not self.follows(msg, zxid // EPOCH) or zxid <= self.history.last():
            return
        if self.is_next(zxid):
            self.history.append([{"zxid": zxid, "value": msg["body"]["value"]}])
            self.acknowledge("ack", msg)
        else:
            self.send_info(msg["src"])

    def is_next(self, zxid: int) -> bool:
        return zxid == self.history.next_zxid()

    def on_commit(self, msg: Json) -> None:
        if self.follows(msg, msg["body"]["epoch"]):
            self.deliver_through(msg["body"]["zxid"])

    def on_ping(self, msg: Json) -> None:
        body = msg["body"]
        if msg["src"] != self.leader and (self.leader is None or body["epoch"] >= self.history.accepted_epoch):
            self.election.round = body["round"]
            self.set_leader(msg["src"])
        elif self.follows(msg, body["epoch"]):
            self.deliver_through(body["committed"])
            self.acknowledge("ack", msg)
            if body["last"] > self.history.last():
                self.send_info(msg["src"])


class Observer(Replica):
    """It receives only committed transactions, so it needs no epochs and never truncates."""

    def __init__(self, node: dlab.Node, history: History) -> None:
        super().__init__(node, history)
        node.state({"role": "observer"})
        node.on("ping", self.on_ping)
        node.on("inform", self.on_inform)
        self.deliver_through(history.last())

    def on_ping(self, msg: Json) -> None:
        self.leader = msg["src"]
        self.extend_deadline()
        if msg["body"]["committed"] > self.history.last():
            self.node.send(msg["src"], {"type": "observer_info", "zxid": self.history.last()})

    def on_inform(self, msg: Json) -> None:
        if msg["body"]["after"] <= self.history.last():
            self.history.append([txn for txn in msg["body"]["txns"] if txn["zxid"] > self.history.last()])
            self.deliver_through(self.history.last())


def main(history: type[History] = History, election: type[Election] = Election, leader: type[Leader] = Leader,
         voter: type[Voter] = Voter, observer: type[Observer] = Observer) -> None:
    node = dlab.Node()

    def init(_: Json) -> None:
        if node.node_id in node.config.get("observers", []):
            observer(node, history(node))
        else:
            voter(node, history(node), election, leader)

    node.on("init", init)
    node.run()


if __name__ == "__main__":
    main()
