"""spanner: snapshot isolation across shards.

Every node is a shard for some keys, and coordinates the transactions that clients send to it. The protocol is
Percolator's (Peng and Dabek, 2010, section 2.2). Timestamps come from an oracle on n1 or, if the test sets epsilon_ms,
from TrueTime (Corbett et al., Spanner, 2012, sections 3 and 4.1). A coordinator saves nothing about a transaction."""
from __future__ import annotations

import os
import sys
from collections.abc import Callable
from typing import Any

here = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(here, up) for up in ("..", "../../../core/sdk/python")]
import dlab
from dlab_validate import reject_malformed

Json = dict[str, Any]

RESEND_MS, POLL_MS, LOCK_WAIT_MS, GIVE_UP_MS = 250, 20, 500, 2000
TIMEOUT, MALFORMED, ABORTED = 0, 12, 30


class Shard:
    """A row has its versions, oldest first, at most one lock, and the transactions that were rolled back."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.rows: dict[int, Json] = {}
        self.serve("read", "key:int ts:int", self.read)
        self.serve("prewrite", "key:int value:[int] start_ts:int primary:int", self.prewrite)
        self.serve("commit", "key:int start_ts:int commit_ts:int", self.commit)
        self.serve("rollback", "key:int start_ts:int", self.rollback)

    def serve(self, request: str, fields: str, action: Callable[[Json, Json], Json]) -> None:
        def handle(msg: Json) -> None:
            if not reject_malformed(self.node, msg, fields):
                self.node.reply(msg, dict(action(self.row(msg["body"]["key"]), msg["body"]), type=request + "_ok"))
        self.node.on(request, handle)

    def row(self, key: int) -> Json:
        if key not in self.rows:
            saved = self.node.load(f"row{key}")
            self.rows[key] = saved or {"key": key, "versions": [], "lock": None, "rolled_back": []}
        return self.rows[key]

    def save(self, row: Json) -> None:
        self.node.save(f"row{row['key']}", row)
        value = row["versions"][-1]["value"] if row["versions"] else []
        self.node.show("key", row["key"], "locked" if row["lock"] else str(value))

    def holds_lock(self, row: Json, start_ts: int) -> bool:
        return bool(row["lock"]) and row["lock"]["start_ts"] == start_ts

    def commit_ts_of(self, row: Json, start_ts: int) -> int:
        return next((version["commit_ts"] for version in row["versions"] if version["start_ts"] == start_ts), 0)

    def is_hidden(self, row: Json, ts: int) -> bool:
        """The lock's owner may still commit below ts."""
        return bool(row["lock"]) and row["lock"]["start_ts"] <= ts

    def has_later_version(self, row: Json, start_ts: int) -> bool:
        return any(version["commit_ts"] > start_ts for version in row["versions"])

    def was_rolled_back(self, row: Json, start_ts: int) -> bool:
        return start_ts in row["rolled_back"]

    def read(self, row: Json, request: Json) -> Json:
        if self.is_hidden(row, request["ts"]):
            return {"lock": row["lock"]["start_ts"], "primary": row["lock"]["primary"]}
        visible = [version["value"] for version in row["versions"] if version["commit_ts"] <= request["ts"]]
        return {"value": visible[-1] if visible else []}

    def prewrite(self, row: Json, request: Json) -> Json:
        start_ts = request["start_ts"]
        if not (row["lock"] or self.has_later_version(row, start_ts) or self.was_rolled_back(row, start_ts)):
            row["lock"] = {"start_ts": start_ts, "primary": request["primary"], "value": request["value"]}
            self.save(row)
        return {"granted": self.holds_lock(row, start_ts)}

    def commit(self, row: Json, request: Json) -> Json:
        start_ts = request["start_ts"]
        if self.holds_lock(row, start_ts):
            value = row["lock"]["value"]
            row["versions"].append({"start_ts": start_ts, "commit_ts": request["commit_ts"], "value": value})
            row["lock"] = None
            self.save(row)
        return {"committed": self.commit_ts_of(row, start_ts) != 0}

    def rollback(self, row: Json, request: Json) -> Json:
        start_ts = request["start_ts"]
        commit_ts = self.commit_ts_of(row, start_ts)
        if not commit_ts and not self.was_rolled_back(row, start_ts):
            row["rolled_back"].append(start_ts)
            if self.holds_lock(row, start_ts):
                row["lock"] = None
            self.save(row)
        return {"commit_ts": commit_ts}


class Clock:
    """Issues unique, increasing timestamps. With TrueTime, they are microseconds since 1970."""

    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.epsilon_ms: int | None = node.config.get("epsilon_ms")
        self.last = 0
        node.on("init", lambda msg: self.load())
        node.on("timestamp", lambda msg: node.reply(msg, {"type": "timestamp_ok", "ts": self.issue(0)}))

    def load(self) -> None:
        self.last = self.node.load("timestamp") or 0

    def issue(self, at_least: int) -> int:
        """No two nodes issue the same timestamp, because each has its own remainder."""
        ts = max(self.last + 1, at_least)
        self.last = ts + (self.node.node_ids.index(self.node.node_id) - ts) % len(self.node.node_ids)
        self.node.save("timestamp", self.last)
        return self.last

    def earliest(self) -> int:
        return (self.node.wall() - (self.epsilon_ms or 0)) * 1000

    def latest(self) -> int:
        return (self.node.wall() + 1 + (self.epsilon_ms or 0)) * 1000  # wall() rounds down

    def when_past(self, ts: int, then: Callable[[], None]) -> None:
        """The wall clock can jump while the timer runs, so look again afterwards."""
        if self.epsilon_ms is None or self.earliest() > ts:
            then()
        else:
            self.node.timer(f"past {ts}", (ts - self.earliest()) // 1000 + 1, lambda: self.when_past(ts, then))


class Transaction:
    def __init__(self, node: dlab.Node, clock: Clock, request: Json) -> None:
        self.node, self.clock, self.request = node, clock, request
        self.steps = request["body"]["txn"]
        self.keys = {key for _, key, _ in self.steps}
        self.written = sorted({key for function, key, _ in self.steps if function == "append"})  # [0] is the primary
        self.values: dict[int, list[int]] = {}
        self.locked: set[int] = set()
        self.began = node.now()
        self.start_ts = self.commit_ts = 0
        self.has_failed = False

    # --- requests to other nodes ---

    def owner(self, key: int) -> str:
        return self.node.node_ids[key % len(self.node.node_ids)]

    def call(self, dest: str, body: Json, then: Callable[[Json], None]) -> None:
        """Repeats the request until it has a reply, or the transaction fails."""
        def on_reply(msg: Json) -> None:
            if self.has_failed:
                return
            if msg["body"]["type"] != "error":
                then(msg["body"])
            elif self.node.now() - self.began < GIVE_UP_MS:
                self.call(dest, body, then)
            elif self.commit_ts:
                self.fail(TIMEOUT, "the primary may have committed")
            else:
                self.abort()
        self.node.rpc(dest, body, on_reply, RESEND_MS)

    def ask_shard(self, request: str, key: int, then: Callable[[Json], None], **fields: Any) -> None:
        self.call(self.owner(key), dict(fields, type=request, key=key), then)

    def tell_shards(self, request: str, keys: list[int], **fields: Any) -> None:
        """If this is lost, a reader will resolve the lock."""
        for key in keys:
            body = dict(fields, type=request, key=key, start_ts=self.start_ts)
            self.node.rpc(self.owner(key), body, lambda msg: None)

    def timestamp(self, then: Callable[[int], None]) -> None:
        if self.clock.epsilon_ms is None:
            self.call(self.node.node_ids[0], {"type": "timestamp"}, lambda reply: then(reply["ts"]))
        else:
            then(self.clock.issue(self.clock.latest()))

    # --- reads ---

    def begin(self, start_ts: int) -> None:
        """A snapshot is safe to read once no writer can get a timestamp below it."""
        self.start_ts = start_ts
        self.clock.when_past(start_ts, self.read_all)

    def read_all(self) -> None:
        for key in sorted(self.keys):
            self.read(key)
        if not self.keys:
            self.succeed()

    def read(self, key: int) -> None:
        self.ask_shard("read", key, lambda reply: self.on_read(key, reply), ts=self.start_ts)

    def on_read(self, key: int, reply: Json) -> None:
        if "lock" in reply:
            self.on_lock(key, reply["lock"], reply["primary"])
            return
        self.values[key] = reply["value"]
        if len(self.values) == len(self.keys):
            self.execute()

    def on_lock(self, key: int, lock: int, primary: int) -> None:
        if self.node.now() - self.began < LOCK_WAIT_MS:
            self.node.timer(f"poll {self.start_ts} {key}", POLL_MS, lambda: self.read(key))
        else:
            self.ask_shard("rollback", primary, lambda reply: self.resolve(key, lock, reply["commit_ts"]),
                           start_ts=lock)

    def resolve(self, key: int, lock: int, commit_ts: int) -> None:
        """Gives a lock the outcome of its primary."""
        self.node.log(f"rolls the old lock on key {key} {'forward' if commit_ts else 'back'}, as its primary says")
        if commit_ts:
            self.ask_shard("commit", key, lambda reply: self.read(key), start_ts=lock, commit_ts=commit_ts)
        else:
            self.ask_shard("rollback", key, lambda reply: self.read(key), start_ts=lock)

    # --- two-phase commit ---

    def execute(self) -> None:
        for step in self.steps:
            function, key, value = step
            if function == "append":
                self.values[key].append(value)
            else:
                step[2] = list(self.values[key])
        for key in self.written:
            self.prewrite(key)
        if not self.written:
            self.succeed()

    def prewrite(self, key: int) -> None:
        self.ask_shard("prewrite", key, lambda reply: self.on_prewrite(key, reply["granted"]),
                       value=self.values[key], start_ts=self.start_ts, primary=self.written[0])

    def on_prewrite(self, key: int, granted: bool) -> None:
        if not granted:
            self.abort()
            return
        self.locked.add(key)
        if len(self.locked) == len(self.written):
            self.timestamp(self.commit_primary)

    def commit_primary(self, commit_ts: int) -> None:
        self.commit_ts = commit_ts
        self.ask_shard("commit", self.written[0], lambda reply: self.on_commit(reply["committed"]),
                       start_ts=self.start_ts, commit_ts=commit_ts)

    def on_commit(self, committed: bool) -> None:
        if committed:
            self.node.log(f"committed at timestamp {self.commit_ts}")
            self.tell_shards("commit", self.written[1:], commit_ts=self.commit_ts)
            self.commit_wait()
        else:
            self.abort()

    def commit_wait(self) -> None:
        self.clock.when_past(self.commit_ts, self.succeed)

    def succeed(self) -> None:
        self.node.reply(self.request, {"type": "txn_ok", "txn": self.steps})

    def abort(self) -> None:
        if len(self.values) == len(self.keys):
            self.tell_shards("rollback", self.written)
        self.fail(ABORTED, "aborted")

    def fail(self, code: int, text: str) -> None:
        self.has_failed = True
        self.node.reply_error(self.request, code, text)


def is_valid(step: list[Any]) -> bool:
    return (len(step) == 3 and type(step[1]) is int and step[1] >= 0
            and (step[0] == "r" or (step[0] == "append" and type(step[2]) is int)))


def main(shard: type[Shard] = Shard, clock: type[Clock] = Clock, transaction: type[Transaction] = Transaction) -> None:
    node = dlab.Node()
    shard(node)
    timestamps = clock(node)

    def on_txn(msg: Json) -> None:
        if reject_malformed(node, msg, "txn:[[any]]"):
            return
        if all(is_valid(step) for step in msg["body"]["txn"]):
            txn = transaction(node, timestamps, msg)
            txn.timestamp(txn.begin)
        else:
            node.reply_error(msg, MALFORMED, "an operation is malformed")

    node.on("txn", on_txn)
    node.run()


if __name__ == "__main__":
    main()
