"""paxos: single-decree Paxos, and a key-value store on Multi-Paxos.

Section numbers refer to Lamport, "Paxos Made Simple" (2001). Every node plays all roles:

    Acceptor        promises and votes (2.2)
    Proposer        runs the two phases of one ballot (2.2), on behalf of:
      Decree        which gets one value chosen in slot 0, and
      Leader        which gets commands chosen in slots 1, 2, ... (3)
    Replica         learns the log, applies it in order and replies to clients (2.3, 3)

There are no heartbeats. A node suspects the leader when it has a client waiting and the log makes no progress.
Only the acceptor's state and the last ballot are saved. A restarted node learns the log again."""
from __future__ import annotations

import json
import os
import sys
from collections import ChainMap
from typing import Any

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab

Json = dict[str, Any]

DECREE_SLOT = 0
ROUND = 100         # a ballot is round * ROUND + node number
RESEND_MS = 100     # doubles while nothing is chosen
BACKOFF_MS = 50     # the first limit of the random wait after a rejection
BACKOFF_MAX_MS = 1000  # for both
ELECTION_MS = 300   # the leader is suspected after one to two times this
CATCH_UP_SLOTS = 100
SEGMENT_VOTES = 100
NO_OP = None
FIELDS = {"read": ["key"], "write": ["key", "value"], "cas": ["key", "from", "to"]}


def broadcast(node: dlab.Node, body: Json) -> None:
    """Sends to every node, including this one."""
    for name in node.node_ids:
        node.send(name, body)


def error(code: int, text: str) -> Json:
    return {"type": "error", "code": code, "text": text}


def show_slot(node: dlab.Node, slot: int, value: Any, ballot: int, chosen: bool) -> None:
    if slot == DECREE_SLOT:
        node.show("decree", "chosen" if chosen else "accepted", value if chosen else f"{value} in {ballot}",
                  tone=ballot, settled=chosen)
    else:
        text = "no-op" if value is NO_OP else str(value.get("value", value.get("to", "read")))
        node.show("log", slot, text, tone=ballot, settled=chosen)


class Acceptor:
    """One promise covers all slots. Both the promise and the votes are saved before a reply reveals them."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        saved = node.load("acceptor") or {"promised": 0, "accepted": []}
        self.promised: int = saved["promised"]
        self.segments: int = saved.get("segments", 0)  # files with the older votes
        older = [vote for number in range(self.segments) for vote in node.load(f"segment-{number}")]
        # The last vote in each slot. A ChainMap looks in both dicts, and writes to the first.
        self.accepted = ChainMap({vote["slot"]: vote for vote in saved["accepted"]},
                                 {vote["slot"]: vote for vote in older})
        self.show_promise()
        for slot, vote in self.accepted.items():
            show_slot(node, slot, vote["value"], vote["ballot"], False)
        node.on("prepare", self.on_prepare)
        node.on("accept", self.on_accept)

    def on_prepare(self, msg: Json) -> None:
        ballot, slot = msg["body"]["ballot"], msg["body"]["slot"]
        if not self.may_promise(ballot):
            self.reject(msg)
            return
        self.promise(ballot)
        self.node.reply(msg, {"type": "prepare_ok", "ballot": ballot, "slot": slot, "accepted": self.votes_from(slot)})

    def on_accept(self, msg: Json) -> None:
        ballot, slot = msg["body"]["ballot"], msg["body"]["slot"]
        if not self.may_accept(ballot):
            self.reject(msg)
            return
        self.accept({"slot": slot, "ballot": ballot, "value": msg["body"]["value"]})
        self.node.reply(msg, {"type": "accept_ok", "ballot": ballot, "slot": slot})

    def may_promise(self, ballot: int) -> bool:
        return ballot >= self.promised  # an equal ballot is a resent prepare

    def may_accept(self, ballot: int) -> bool:
        return ballot >= self.promised  # P1a

    def promise(self, ballot: int) -> None:
        if ballot != self.promised:
            self.promised = ballot
            self.show_promise()
        self.save()

    def accept(self, vote: Json) -> None:
        """Accepting implies promising. Otherwise a delayed accept with a lower ballot could overwrite this vote."""
        if self.accepted.get(vote["slot"]) == vote:
            return
        self.accepted[vote["slot"]] = vote
        self.promise(vote["ballot"])
        show_slot(self.node, vote["slot"], vote["value"], vote["ballot"], False)

    def votes_from(self, first: int) -> list[Json]:
        last = DECREE_SLOT if first == DECREE_SLOT else float("inf")
        return [vote for slot, vote in self.accepted.items() if first <= slot <= last]

    def reject(self, msg: Json) -> None:
        self.node.reply(msg, {**error(22, "promised a higher ballot"), "promised": self.promised,
                              "slot": msg["body"]["slot"]})

    def save(self) -> None:
        """Only the recent votes are written again, so a save does not slow down as the log grows."""
        recent, older = self.accepted.maps
        if len(recent) >= SEGMENT_VOTES:
            self.node.save(f"segment-{self.segments}", list(recent.values()))
            self.segments += 1
            older.update(recent)
            recent.clear()
        self.node.save("acceptor", {"promised": self.promised, "segments": self.segments,
                                    "accepted": list(recent.values())})

    def show_promise(self) -> None:
        if self.promised:
            self.node.show("acceptor", "promised", str(self.promised), tone=self.promised)


class Ballots:
    """Ballots are unique: each contains the node's number, and the last one survives a crash (2.5)."""

    def __init__(self, node: dlab.Node, acceptor: Acceptor) -> None:
        self.node, self.acceptor = node, acceptor
        self.seen: int = node.load("ballot") or 0

    def highest(self) -> int:
        return max(self.seen, self.acceptor.promised)

    def observe(self, ballot: int) -> None:
        self.seen = max(self.seen, ballot)

    def next(self) -> int:
        self.seen = (self.highest() // ROUND + 1) * ROUND + self.node.node_ids.index(self.node.node_id) + 1
        self.node.save("ballot", self.seen)
        return self.seen

    def owner(self) -> str:
        """The node that issued the highest known ballot, which is probably the leader. Without one, this node."""
        number = self.highest() % ROUND
        return self.node.node_ids[number - 1] if 1 <= number <= len(self.node.node_ids) else self.node.node_id


class Proposer:
    """Runs one ballot at a time, and resends its requests until a majority grants them or an acceptor rejects one."""

    def __init__(self, node: dlab.Node, ballots: Ballots) -> None:
        self.node, self.ballots = node, ballots
        self.ballot = 0  # 0 while idle
        self.first_slot = 0
        self.resend_ms = RESEND_MS
        self.prepared = False  # phase 1 is complete
        self.promises: dict[str, list[Json]] = {}
        self.proposals: dict[int, tuple[Any, set[str]]] = {}  # slot -> value, and the acceptors that accepted it

    def is_majority(self, count: int) -> bool:
        return count > len(self.node.node_ids) // 2

    def is_current(self, msg: Json) -> bool:
        return bool(msg["body"]["ballot"] == self.ballot)

    def start(self, first_slot: int) -> None:
        self.stop()
        self.ballot, self.first_slot = self.ballots.next(), first_slot
        self.node.log(f"starts ballot {self.ballot}")
        self.resend_ms = RESEND_MS
        self.send_prepare()
        self.resend_later()

    def stop(self) -> None:
        self.ballot, self.prepared, self.promises, self.proposals = 0, False, {}, {}

    def send_prepare(self) -> None:
        for name in self.node.node_ids:
            if name not in self.promises:
                self.node.send(name, {"type": "prepare", "ballot": self.ballot, "slot": self.first_slot})

    def on_prepare_ok(self, msg: Json) -> None:
        if not self.is_current(msg) or self.prepared:
            return
        self.promises[msg["src"]] = msg["body"]["accepted"]
        if self.is_majority(len(self.promises)):
            self.prepared = True
            self.node.log(f"a majority has promised ballot {self.ballot}")
            self.on_prepared(self.adopted_values())

    def adopted_values(self) -> dict[int, Any]:
        """For each slot, the reported value with the highest ballot. It may already be chosen (P2c)."""
        votes = [vote for accepted in self.promises.values() for vote in accepted]
        return {vote["slot"]: vote["value"] for vote in sorted(votes, key=lambda vote: int(vote["ballot"]))}

    def propose(self, slot: int, value: Any) -> None:
        if not self.proposals:
            self.resend_later()
        self.proposals[slot] = (value, set())
        self.send_accept(slot)

    def send_accept(self, slot: int) -> None:
        value, voters = self.proposals[slot]
        for name in self.node.node_ids:
            if name not in voters:
                self.node.send(name, {"type": "accept", "ballot": self.ballot, "slot": slot, "value": value})

    def on_accept_ok(self, msg: Json) -> None:
        slot = msg["body"]["slot"]
        if not self.is_current(msg) or slot not in self.proposals:
            return
        value, voters = self.proposals[slot]
        voters.add(msg["src"])
        if self.is_majority(len(voters)):
            del self.proposals[slot]
            self.resend_ms = RESEND_MS
            self.announce(slot, value)

    def announce(self, slot: int, value: Any) -> None:
        broadcast(self.node, {"type": "chosen", "slot": slot, "values": [value]})

    def on_rejected(self, msg: Json) -> None:
        self.ballots.observe(msg["body"]["promised"])
        if 0 < self.ballot < msg["body"]["promised"]:
            self.node.log(f"gives up ballot {self.ballot}: an acceptor has promised {msg['body']['promised']}")
            self.stop()
            self.on_preempted()

    def resend_later(self) -> None:
        self.node.timer(f"resend {'decree' if self.first_slot == DECREE_SLOT else 'log'}", self.resend_ms, self.resend)

    def resend(self) -> None:
        self.resend_ms = min(2 * self.resend_ms, BACKOFF_MAX_MS)
        if self.ballot and not self.prepared:
            self.send_prepare()
            self.resend_later()
        elif self.proposals:
            for slot in self.proposals:
                self.send_accept(slot)
            self.resend_later()

    def on_prepared(self, adopted: dict[int, Any]) -> None:
        raise NotImplementedError

    def on_preempted(self) -> None:
        raise NotImplementedError


class Decree(Proposer):
    """Single-decree Paxos. Any node may propose, so rejected proposers back off at random (2.4)."""

    def __init__(self, node: dlab.Node, ballots: Ballots) -> None:
        super().__init__(node, ballots)
        self.clients: list[Json] = []
        self.chosen: str | None = None
        self.backoff_ms = BACKOFF_MS
        node.on("propose", self.on_propose)

    def on_propose(self, msg: Json) -> None:
        if type(msg["body"].get("value")) is not str:
            self.node.reply(msg, error(12, "the value must be a string"))
            return
        self.clients.append(msg)
        if self.chosen is not None:
            self.reply_to_clients()
        elif len(self.clients) == 1:
            self.start(DECREE_SLOT)

    def on_prepared(self, adopted: dict[int, Any]) -> None:
        if DECREE_SLOT in adopted:
            self.node.log(f"must propose {adopted[DECREE_SLOT]}, which an acceptor has already accepted")
        self.propose(DECREE_SLOT, adopted.get(DECREE_SLOT, self.clients[0]["body"]["value"]))

    def on_preempted(self) -> None:
        self.node.timer("backoff", self.backoff(), lambda: self.start(DECREE_SLOT))

    def backoff(self) -> int:
        self.backoff_ms = min(2 * self.backoff_ms, BACKOFF_MAX_MS)
        return self.node.random(self.backoff_ms)

    def on_chosen(self, msg: Json) -> None:
        if self.chosen is None:
            self.node.log(f"learned that {msg['body']['values'][0]} is chosen")
        self.chosen = msg["body"]["values"][0]
        show_slot(self.node, DECREE_SLOT, self.chosen, self.ballots.highest(), True)
        self.stop()
        self.node.cancel_timer("backoff")
        self.reply_to_clients()

    def reply_to_clients(self) -> None:
        for client in self.clients:
            self.node.reply(client, {"type": "propose_ok", "value": self.chosen})
        self.clients = []


def command_id(command: Json) -> tuple[str, int]:
    return command["session"], command["seq"]


class Store:
    """The state machine. It remembers each session's last result, so that a retry is not executed twice."""

    def __init__(self) -> None:
        self.data: dict[str, Any] = {}
        self.sessions: dict[str, tuple[int, Json]] = {}

    def has_applied(self, command: Json) -> bool:
        return command["session"] in self.sessions and command["seq"] <= self.sessions[command["session"]][0]

    def result(self, command: Json) -> Json:
        seq, result = self.sessions[command["session"]]
        return result if seq == command["seq"] else error(13, "the session has moved on")

    def apply(self, command: Json) -> None:
        if not self.has_applied(command):
            self.sessions[command["session"]] = (command["seq"], self.execute(command))

    def execute(self, command: Json) -> Json:
        key = json.dumps(command["key"], sort_keys=True)
        if command["type"] == "write":
            self.data[key] = command["value"]
            return {"type": "write_ok"}
        if key not in self.data:
            return error(20, "no such key")
        if command["type"] == "read":
            return {"type": "read_ok", "value": self.data[key]}
        if self.data[key] != command["from"]:
            return error(22, "the value differs")
        self.data[key] = command["to"]
        return {"type": "cas_ok"}


class Leader(Proposer):
    """Multi-Paxos. One phase 1 covers every slot that this node has not learned, so a command needs only phase 2."""

    def __init__(self, node: dlab.Node, ballots: Ballots, replica: Replica) -> None:
        super().__init__(node, ballots)
        self.replica = replica
        self.free_slot = 0
        self.assigned: set[tuple[str, int]] = set()  # the commands that have a slot in this ballot
        node.on("forward", lambda msg: self.submit(msg["body"]["command"]))

    def on_prepared(self, adopted: dict[int, Any]) -> None:
        self.node.state({"role": "leader", "term": self.ballot})
        self.assigned = {command_id(command) for command in adopted.values() if command is not NO_OP}
        self.free_slot = max(adopted, default=self.first_slot - 1) + 1
        self.complete_log(adopted)
        self.replica.submit_waiting()

    def complete_log(self, adopted: dict[int, Any]) -> None:
        """Nothing can have been chosen in a slot for which a majority reports no vote, so a no-op is safe there."""
        for slot in range(self.first_slot, self.free_slot):
            self.propose(slot, adopted.get(slot, NO_OP))

    def submit(self, command: Json) -> None:
        if self.prepared and command_id(command) not in self.assigned and not self.replica.store.has_applied(command):
            self.assigned.add(command_id(command))
            self.propose(self.free_slot, command)
            self.free_slot += 1

    def on_preempted(self) -> None:
        self.node.state({"role": "follower", "term": self.ballots.highest()})
        self.replica.extend_deadline()
        self.replica.submit_waiting()


class Replica:
    """Every request goes through the log, even a read. The node that a client asked replies when it applies it."""

    def __init__(self, node: dlab.Node, ballots: Ballots, leader: type[Leader], store: Store) -> None:
        self.node, self.ballots, self.store = node, ballots, store
        self.leader = leader(node, ballots, self)
        self.chosen: dict[int, Any] = {}
        self.next_slot = 1  # the first that is not applied
        self.waiting: dict[tuple[str, int], tuple[Json, Json]] = {}  # a command, and the latest request for it
        self.deadline = 0
        for name in FIELDS:
            node.on(name, self.on_request)
        node.on("catch_up", self.on_catch_up)

    def parse(self, body: Json) -> Json | None:
        fields = ["type", "session", "seq", *FIELDS[body["type"]]]
        if all(field in body for field in fields) and type(body["session"]) is str and type(body["seq"]) is int:
            return {field: body[field] for field in fields}
        return None

    def on_request(self, msg: Json) -> None:
        command = self.parse(msg["body"])
        if command is None:
            self.node.reply(msg, error(12, "a field is missing or has the wrong type"))
        elif self.store.has_applied(command):
            self.node.reply(msg, self.store.result(command))
        else:
            if not self.waiting:
                self.extend_deadline()
                self.node.timer("retry", RESEND_MS, self.retry)
            self.waiting[command_id(command)] = (command, msg)
            self.submit(command)

    def submit(self, command: Json) -> None:
        owner = self.ballots.owner()
        if self.leader.ballot:
            self.leader.submit(command)
        elif owner == self.node.node_id:
            self.leader.start(self.next_slot)
        else:
            self.node.send(owner, {"type": "forward", "command": command})

    def submit_waiting(self) -> None:
        for command, _ in self.waiting.values():
            self.submit(command)

    def extend_deadline(self) -> None:
        self.deadline = self.node.now() + ELECTION_MS + self.node.random(ELECTION_MS)

    def suspects_leader(self) -> bool:
        return not self.leader.ballot and self.node.now() >= self.deadline

    def retry(self) -> None:
        if not self.waiting:
            return
        if self.suspects_leader():
            self.leader.start(self.next_slot)
        if not self.leader.ballot:
            self.node.send(self.ballots.owner(), {"type": "catch_up", "slot": self.next_slot})
        self.submit_waiting()
        self.node.timer("retry", RESEND_MS, self.retry)

    def on_catch_up(self, msg: Json) -> None:
        first = msg["body"]["slot"]
        values = [self.chosen[slot] for slot in range(first, min(self.next_slot, first + CATCH_UP_SLOTS))]
        if values:
            self.node.send(msg["src"], {"type": "chosen", "slot": first, "values": values})

    def on_chosen(self, msg: Json) -> None:
        for slot, command in enumerate(msg["body"]["values"], msg["body"]["slot"]):
            self.chosen[slot] = command
            show_slot(self.node, slot, command, self.ballots.highest(), True)
        self.apply_chosen()

    def apply_chosen(self) -> None:
        """Stops at the first gap, so that all replicas apply the same commands in the same order."""
        while self.next_slot in self.chosen:
            self.apply(self.chosen[self.next_slot])
            self.next_slot += 1
            self.extend_deadline()
        self.reply_to_clients()

    def apply(self, command: Any) -> None:
        if command is not NO_OP:
            self.store.apply(command)

    def reply_to_clients(self) -> None:
        for key, (command, request) in list(self.waiting.items()):
            if self.store.has_applied(command):
                del self.waiting[key]
                self.node.reply(request, self.store.result(command))


def main(acceptor: type[Acceptor] = Acceptor, ballots: type[Ballots] = Ballots, decree: type[Decree] = Decree,
         leader: type[Leader] = Leader, replica: type[Replica] = Replica, store: type[Store] = Store) -> None:
    node = dlab.Node()

    def init(_: Json) -> None:
        numbers = ballots(node, acceptor(node))
        single, log = decree(node, numbers), replica(node, numbers, leader, store())

        def by_slot(for_decree: Any, for_log: Any) -> Any:
            def handle(msg: Json) -> None:
                if "slot" in msg["body"]:
                    (for_decree if msg["body"]["slot"] == DECREE_SLOT else for_log)(msg)
            return handle

        node.on("prepare_ok", by_slot(single.on_prepare_ok, log.leader.on_prepare_ok))
        node.on("accept_ok", by_slot(single.on_accept_ok, log.leader.on_accept_ok))
        node.on("error", by_slot(single.on_rejected, log.leader.on_rejected))
        node.on("chosen", by_slot(single.on_chosen, log.on_chosen))

    node.on("init", init)
    node.run()


if __name__ == "__main__":
    main()
