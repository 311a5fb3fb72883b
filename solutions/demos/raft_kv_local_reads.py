"""The node of the stale-read demo. It has the bug of tests/wrong/raft-kv/reads_locally.py, and draws its map and its
clients' requests."""
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Optional

from drawing import Item, Picture, after_each_event, before_each_reply, item, reference

raft_kv = reference("raft-kv")

VISIBLE_MS = 320
HOP_MS = 25  # the demo's latency: a bar begins and ends at the client


@dataclass
class Operation:
    request: dict[str, Any]
    start_ms: int
    end_ms: Optional[int] = None
    reply: Optional[dict[str, Any]] = None

    def item(self, at: str, row: str) -> Item:
        body = self.request["body"]
        keys = {"row": row, "from_": self.start_ms, "to": self.end_ms, "unit": "ms", "last": VISIBLE_MS,
                "max": self.start_ms + VISIBLE_MS // 4}
        asked = f"{body['type']} {body.get('key')}"
        if self.reply is None:
            return item(at, f"{asked}: no reply", open=True, mark="focus", **keys)
        if self.reply["type"] == "error":
            return item(at, f"{asked}: error", mark="gone", **keys)
        if body["type"] == "read":
            return item(at, f"{asked} returns {self.reply['value']}", tone=self.reply["value"], mark="focus", **keys)
        value = body.get("value", body.get("to"))
        return item(at, f"{asked} = {value}", tone=value, settled=True, **keys)


class DrawnRequests(raft_kv.RaftKv):
    def __init__(self, node):
        super().__init__(node)
        self.operations: list[Operation] = []
        before_each_reply(node, self.record_reply)
        replicas, requests = Picture(node, "levels:replicas"), Picture(node, "axis:client requests")
        after_each_event(node, lambda: (replicas.draw(self.replica_items()), requests.draw(self.request_items())))

    def on_request(self, msg):
        if raft_kv.good_request(msg["body"]):
            self.operations.append(Operation(msg, self.node.now() - HOP_MS))
        super().on_request(msg)

    def record_reply(self, msg, body):
        for operation in self.operations:
            if operation.request is msg:
                operation.reply, operation.end_ms = body, self.node.now() + HOP_MS

    def replica_items(self) -> Iterator[Item]:
        me = self.node.node_id
        values = ", ".join(f"{key} = {value}" for key, value in self.store.map.items())
        yield item(f"{me}/row", f"{me} {self.role}", row=me, empty=True, rank=self.node.node_ids.index(me))
        yield item(me, values or "empty", tone=next(iter(self.store.map.values()), None), row=me, size=1)

    def request_items(self) -> Iterator[Item]:
        me = self.node.node_id
        yield item(f"{me}/requests", row=f"at {me}", empty=True, rank=self.node.node_ids.index(me), unit="ms")
        for number, operation in enumerate(self.operations, 1):
            yield operation.item(f"{me}/{number}", f"at {me}")
            if operation.reply and operation.reply["type"] == "write_ok":
                yield item(f"{me}/{number}/end", "the write has completed", from_=operation.end_ms,
                           tone=operation.request["body"]["value"])


class ReadsLocally(DrawnRequests):
    def read(self, msg):
        self.node.log("answers a read from its own map, without checking that it still leads")
        self.node.reply(msg, self.store.execute(msg["body"]))


if __name__ == "__main__":
    raft_kv.main(ReadsLocally)
