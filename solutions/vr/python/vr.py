"""vr: a key-value store on Viewstamped Replication.

Section numbers refer to Liskov and Cowling, "Viewstamped Replication Revisited" (2012):

    normal operation (4.1)   the primary orders requests, and commits each when a majority has it
    view change (4.2)        the next replica in turn becomes primary, and takes the most recent log of a majority
    recovery (4.3)           a restarted replica is silent until the others have given it the state
    state transfer (5.2)     a backup that has fallen behind fetches what it lacks of the primary's log

The log is only in memory. The disk holds one flag, which tells a restart from the first start.
Backups redirect clients to the primary. There are no checkpoints, so view changes and recovery send whole logs."""
from __future__ import annotations

import json
import os
import sys
from typing import Any, Callable

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab

Json = dict[str, Any]

RESEND_MS = 100   # also the period of the primary's heartbeat
TIMEOUT_MS = 300  # for a silent primary, and for a view change that does not finish
NORMAL, VIEW_CHANGE, RECOVERING = "normal", "view-change", "recovering"
FIELDS = {"read": ["key"], "write": ["key", "value"], "cas": ["key", "from", "to"]}


def error(code: int, text: str) -> Json:
    return {"type": "error", "code": code, "text": text}


def parse_request(body: Json) -> Json | None:
    """Returns the log entry for a client's request, or None if the request is malformed."""
    fields = ["type", "session", "seq", *FIELDS[body["type"]]]
    if any(field not in body for field in fields) or type(body["session"]) is not str or type(body["seq"]) is not int:
        return None
    return {field: body[field] for field in fields}


class Store:
    """The state machine, and the client table with each session's last result."""

    def __init__(self) -> None:
        self.data: dict[str, Any] = {}
        self.clients: dict[str, tuple[int, Json]] = {}

    def saved_result(self, request: Json) -> Json | None:
        if request["session"] not in self.clients:
            return None
        seq, result = self.clients[request["session"]]
        if request["seq"] < seq:
            return error(13, "the session has moved on")
        return result if request["seq"] == seq else None

    def apply(self, request: Json) -> Json:
        result = self.execute(request)
        self.clients[request["session"]] = (request["seq"], result)
        return result

    def execute(self, request: Json) -> Json:
        key = json.dumps(request["key"], sort_keys=True)
        if request["type"] == "write":
            self.data[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.data:
            return error(20, "no such key")
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.data[key]}
        if self.data[key] != request["from"]:
            return error(22, "the value differs")
        self.data[key] = request["to"]
        return {"type": "cas_ok"}


class Replica:
    """The op-number is the length of the log, so operation n is log[n - 1]."""

    def __init__(self, node: dlab.Node) -> None:
        self.node, self.store = node, Store()
        self.others = [name for name in node.node_ids if name != node.node_id]
        self.status, self.view, self.last_normal = NORMAL, 0, 0
        self.log: list[Json] = []
        self.commit = 0
        self.acked: dict[str, int] = {}                 # primary: each backup's highest op-number in this view
        self.waiting: dict[tuple[str, int], Json] = {}  # primary: client messages, by session and seq
        self.changing: set[str] = set()                 # the replicas that are known to have left the old view
        self.offers: dict[str, Json] = {}               # next primary: the do_view_change messages
        self.nonce = 0
        self.responses: dict[str, Json] = {}

    def start(self) -> None:
        for kind in FIELDS:
            self.node.on(kind, self.on_request)
        for kind in ("prepare", "prepare_ok", "commit", "get_state", "new_state", "start_view_change",
                     "do_view_change", "start_view", "recovery"):
            self.node.on(kind, self.unless_recovering(getattr(self, "on_" + kind)))
        self.node.on("recovery_response", self.on_recovery_response)
        if self.has_run_before():
            self.start_recovery()
        else:
            self.node.save("started", True)
            self.enter(NORMAL, 0)

    def primary_of(self, view: int) -> str:
        return str(self.node.node_ids[view % len(self.node.node_ids)])

    def is_primary(self) -> bool:
        return self.status == NORMAL and self.primary_of(self.view) == self.node.node_id

    def is_normal_in(self, view: int) -> bool:
        return self.status == NORMAL and self.view == view

    def majority(self) -> int:
        return len(self.node.node_ids) // 2 + 1

    def broadcast(self, body: Json) -> None:
        for name in self.others:
            self.node.send(name, body)

    def message(self, kind: str, **fields: Any) -> Json:
        return {"type": kind, "view": self.view, **fields}

    def state_message(self, kind: str, **fields: Any) -> Json:
        return self.message(kind, log=self.log, op=len(self.log), commit=self.commit, **fields)

    def enter(self, status: str, view: int) -> None:
        """Everything that was collected in the old view is void."""
        self.status, self.view = status, view
        if status == NORMAL:
            self.last_normal = view
        for client in self.waiting.values():
            self.node.reply(client, error(13, "the view changed; the request may still be executed"))
        self.acked, self.waiting, self.changing, self.offers = {}, {}, set(), {}
        self.node.timer("resend", RESEND_MS, self.resend)
        self.reset_timeout()
        self.show_status()

    def reset_timeout(self) -> None:
        if self.is_primary() or self.status == RECOVERING:
            self.node.cancel_timer("timeout")
        else:
            self.node.timer("timeout", TIMEOUT_MS, self.on_timeout)

    def resend(self) -> None:
        if self.status == RECOVERING:
            self.send_recovery()
        elif self.status == VIEW_CHANGE:
            self.send_view_change()
        elif self.is_primary():
            self.send_heartbeats()
        else:
            return
        self.node.timer("resend", RESEND_MS, self.resend)

    # --- normal operation (4.1) ---

    def on_request(self, msg: Json) -> None:
        request = parse_request(msg["body"])
        if request is None:
            self.node.reply(msg, error(12, "a field is missing or has the wrong type"))
        elif not self.is_primary():
            self.node.reply(msg, {**error(11, "not the primary"), "leader": self.primary_of(self.view)})
        elif result := self.store.saved_result(request):
            self.node.reply(msg, result)
        else:
            self.waiting[request["session"], request["seq"]] = msg
            if not self.is_in_progress(request):
                self.prepare(request)

    def is_in_progress(self, request: Json) -> bool:
        """Looks at the log itself, because a view change can add or remove uncommitted requests."""
        return any(entry["session"] == request["session"] and entry["seq"] >= request["seq"]
                   for entry in self.log[self.commit:])

    def prepare(self, request: Json) -> None:
        self.append(request)
        self.broadcast(self.last_prepare())
        self.node.timer("resend", RESEND_MS, self.resend)
        self.execute_up_to(self.acked_by_majority())  # a single replica is its own majority

    def last_prepare(self) -> Json:
        return self.message("prepare", op=len(self.log), request=self.log[-1], commit=self.commit)

    def send_heartbeats(self) -> None:
        """Resending the last prepare is enough: a backup that lacks earlier ones sees the gap."""
        for name in self.others:
            is_behind = self.acked.get(name, 0) < len(self.log)
            self.node.send(name, self.last_prepare() if is_behind else self.message("commit", commit=self.commit))

    def follows(self, msg: Json) -> bool:
        """Whether to process a message from a primary. A backup that missed its start_view fetches the log first."""
        view = msg["body"]["view"]
        if view < self.view:
            return False
        self.reset_timeout()
        if self.is_normal_in(view):
            return True
        self.request_state(view)
        return False

    def on_prepare(self, msg: Json) -> None:
        body = msg["body"]
        if not self.follows(msg):
            return
        if self.leaves_gap(body["op"]):
            self.request_state(self.view)
            return
        if body["op"] > len(self.log):
            self.append(body["request"])
        self.acknowledge()
        self.execute_up_to(body["commit"])

    def leaves_gap(self, op: int) -> bool:
        return op > len(self.log) + 1

    def append(self, request: Json) -> None:
        self.log.append(request)
        self.show_entries(len(self.log), len(self.log))

    def acknowledge(self) -> None:
        self.node.send(self.primary_of(self.view), self.message("prepare_ok", op=len(self.log)))

    def on_prepare_ok(self, msg: Json) -> None:
        if self.is_primary() and msg["body"]["view"] == self.view:
            self.acked[msg["src"]] = max(self.acked.get(msg["src"], 0), msg["body"]["op"])
            self.execute_up_to(self.acked_by_majority())

    def acked_by_majority(self) -> int:
        held = [len(self.log), *(self.acked.get(name, 0) for name in self.others)]
        return sorted(held, reverse=True)[self.majority() - 1]

    def on_commit(self, msg: Json) -> None:
        if self.follows(msg):
            self.execute_up_to(msg["body"]["commit"])

    def execute_up_to(self, op: int) -> None:
        first = self.commit + 1
        for request in self.log[self.commit:op]:
            self.commit += 1
            result = self.store.apply(request)
            if client := self.waiting.pop((request["session"], request["seq"]), None):
                self.node.reply(client, result)
        self.show_entries(first, self.commit)

    # --- state transfer (5.2) ---

    def request_state(self, view: int) -> None:
        """Unlike in the paper, the log stays whole until the new one arrives. A view change may still need it."""
        op = len(self.log) if self.is_normal_in(view) else 0
        self.node.send(self.primary_of(view), {"type": "get_state", "view": view, "op": op})

    def on_get_state(self, msg: Json) -> None:
        """Within a view, a backup's log is a prefix of the primary's, so the backup needs only the rest."""
        if self.is_primary():
            after = msg["body"].get("op", 0) if msg["body"]["view"] == self.view else 0
            self.node.send(msg["src"], {**self.state_message("new_state"), "log": self.log[after:]})

    def on_new_state(self, msg: Json) -> None:
        state = msg["body"]
        if not self.is_newer(state):
            return
        if self.is_normal_in(state["view"]):
            self.extend_log(state)
        else:
            self.install(state)

    def is_newer(self, state: Json) -> bool:
        """A delayed message from the current view must not shorten the log. Only a whole log can start a view."""
        omitted = state["op"] - len(state["log"])
        if self.is_normal_in(state["view"]):
            return bool(omitted <= len(self.log) < state["op"])
        return bool(state["view"] >= self.view and omitted == 0)

    def extend_log(self, state: Json) -> None:
        missing = state["op"] - len(self.log)
        for request in state["log"][-missing:]:
            self.append(request)
        self.node.log(f"took over the rest of the log of view {self.view} (length {len(self.log)})")
        self.reset_timeout()
        self.acknowledge()
        self.execute_up_to(state["commit"])

    def install(self, state: Json) -> None:
        self.enter(NORMAL, state["view"])
        self.node.log(f"took over the log of view {self.view} (length {len(state['log'])})")
        self.replace_log(state["log"])
        self.acknowledge()
        self.execute_up_to(state["commit"])

    def replace_log(self, log: list[Json]) -> None:
        self.node.show_all("log", [(op,) for op in range(len(log) + 1, len(self.log) + 1)])
        self.log = log
        self.show_entries(self.commit + 1, len(log))

    # --- view change (4.2) ---

    def on_timeout(self) -> None:
        self.start_view_change(self.view + 1)

    def start_view_change(self, view: int) -> None:
        self.enter(VIEW_CHANGE, view)
        self.node.log(f"starts a view change to view {view}")
        self.changing.add(self.node.node_id)
        self.send_view_change()

    def send_view_change(self) -> None:
        self.broadcast(self.message("start_view_change"))
        if len(self.changing) >= self.majority():
            self.offer_log()

    def joins(self, msg: Json) -> bool:
        """Moves to the message's view if that is higher, and returns whether its view change is still open."""
        if msg["body"]["view"] > self.view:
            self.start_view_change(msg["body"]["view"])
        return self.status == VIEW_CHANGE and bool(msg["body"]["view"] == self.view)

    def on_start_view_change(self, msg: Json) -> None:
        if self.joins(msg) and msg["src"] not in self.changing:
            self.changing.add(msg["src"])
            if len(self.changing) == self.majority():
                self.offer_log()

    def offer_log(self) -> None:
        self.node.send(self.primary_of(self.view), self.state_message("do_view_change", last_normal=self.last_normal))

    def on_do_view_change(self, msg: Json) -> None:
        if self.joins(msg):
            self.offers[msg["src"]] = msg["body"]
            if self.has_enough_offers():
                self.start_view(list(self.offers.values()))

    def has_enough_offers(self) -> bool:
        return len(self.offers) >= self.majority()

    def most_recent(self, offers: list[Json]) -> Json:
        """A longer log from an earlier view can lack what a later view has committed."""
        return max(offers, key=lambda offer: (offer["last_normal"], len(offer["log"])))

    def start_view(self, offers: list[Json]) -> None:
        log = self.most_recent(offers)["log"]
        self.enter(NORMAL, self.view)
        self.node.log(f"is the primary of view {self.view}, with the most recent log (length {len(log)})")
        self.replace_log(log)
        self.execute_up_to(max(offer["commit"] for offer in offers))
        self.broadcast(self.state_message("start_view"))

    def on_start_view(self, msg: Json) -> None:
        self.on_new_state(msg)

    # --- recovery (4.3) ---

    def has_run_before(self) -> bool:
        return bool(self.node.load("started"))

    def unless_recovering(self, handler: Callable[[Json], None]) -> Callable[[Json], None]:
        """A recovering replica has forgotten what it acknowledged, so it must not count towards any quorum."""
        return lambda msg: None if self.status == RECOVERING else handler(msg)

    def start_recovery(self) -> None:
        self.nonce = self.new_nonce()
        self.enter(RECOVERING, 0)
        self.node.log("restarted without its log: recovering from the others")
        self.send_recovery()

    def new_nonce(self) -> int:
        return int(self.node.random(1 << 48))

    def send_recovery(self) -> None:
        self.broadcast({"type": "recovery", "nonce": self.nonce})

    def on_recovery(self, msg: Json) -> None:
        if self.status == NORMAL:
            response = self.state_message if self.is_primary() else self.message
            self.node.send(msg["src"], response("recovery_response", nonce=msg["body"]["nonce"]))

    def on_recovery_response(self, msg: Json) -> None:
        if self.status == RECOVERING and self.is_fresh(msg["body"]):
            self.responses[msg["src"]] = msg["body"]
            if state := self.recovered_state():
                self.install(state)

    def is_fresh(self, response: Json) -> bool:
        return bool(response["nonce"] == self.nonce)

    def recovered_state(self) -> Json | None:
        """A majority of responses reveals the latest view. Only its primary is sure to have that view's whole log."""
        if len(self.responses) < self.majority():
            return None
        latest = max(response["view"] for response in self.responses.values())
        state = self.responses.get(self.primary_of(latest))
        return state if state and state["view"] == latest else None

    # --- the dashboard ---

    def show_status(self) -> None:
        role = "leader" if self.is_primary() else "follower" if self.status == NORMAL else self.status
        self.node.state({"role": role, "term": self.view})
        self.node.show("replica", "status", self.status, tone=self.view)

    def show_entries(self, first: int, last: int) -> None:
        self.node.show_all("log", [(op, str(entry.get("value", entry.get("to", "read"))), self.view,
                                    op <= self.commit) for op, entry in enumerate(self.log[first - 1:last], first)])


def main(replica: type[Replica] = Replica) -> None:
    node = dlab.Node()
    node.on("init", lambda _: replica(node).start())
    node.run()


if __name__ == "__main__":
    main()
