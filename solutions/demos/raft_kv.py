"""The node of the stale-read-right demo: the reference solution, which also draws the requests in its log."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce, before_each_reply, item, own_row, reference

raft_kv = reference("raft-kv")
COLUMNS, SHOWN = 3, 4


def describe(op: dict) -> str:
    if op["type"] == "cas":
        return f"cas {op['key']}: {op['from']} to {op['to']}"
    return f"{op['type']} {op['key']}" + (f" = {op['value']}" if "value" in op else "")


class DrawnRaftKv(raft_kv.RaftKv):
    def __init__(self, node):
        super().__init__(node)
        self.outcomes: dict[int, str] = {}  # by index, of the applied entries that did more or less than commit
        before_each_reply(node, self.note_reply)
        picture = Picture(node, "levels:each replica's map and latest log entries")
        after_each_event(node, lambda: picture.draw(self.items()))

    def note_reply(self, msg, body):
        if body["type"] == "read_ok":
            self.outcomes.setdefault(self.applied, f"returned {body['value']}")

    def requests(self) -> dict[int, dict]:
        return {index: entry["op"] for index, entry in enumerate(self.log, self.snapshot["index"] + 1) if entry["op"]}

    def apply(self, index):
        op = self.log[index - self.snapshot["index"] - 1]["op"] or {}
        if op.get("seq") is not None and op["seq"] <= self.store.sessions.get(op.get("session"), [-1])[0]:
            self.outcomes[index] = "retry: skipped"
            announce(self.node, f"skips #{index}, {describe(op)}: its session has already used seq {op['seq']}")
        elif op.get("type") == "cas" and self.store.map.get(op["key"]) != op["from"]:
            self.outcomes[index] = "failed"
        super().apply(index)

    def truncate_and_append(self, previous, entries):
        before = self.requests()
        super().truncate_and_append(previous, entries)
        after = self.requests()
        for index, op in before.items():
            if after.get(index) != op:
                announce(self.node, f"discards #{index}, {describe(op)}, which was never committed")

    def entry_item(self, index: int, op: dict) -> Item:
        me = self.node.node_id
        at, label, keys = f"{me}/{index}", describe(op), {"row": me, "order": index, "size": 1, "durable": True}
        if index <= self.commit:
            return item(at, label, op.get("value", op["type"]), detail=self.outcomes.get(index, "committed"), **keys)
        if index in self.waiting:
            return item(at, label, mark="focus", detail="waits, no reply", **keys)
        return item(at, label, mark="faint", detail="uncommitted", **keys)

    def items(self) -> Iterator[Item]:
        me = self.node.node_id
        state = [f"term {self.term}", *(f"{key} = {value}" for key, value in self.store.map.items())]
        yield own_row(self.node, f"{me} {self.role}", size=COLUMNS, detail=", ".join(state))
        for index, op in list(self.requests().items())[bool(self.waiting) - SHOWN:]:
            yield self.entry_item(index, op)
        if self.waiting:
            index = max(self.waiting)
            acks = 1 + sum(match >= index for match in self.match.values())
            yield item(f"{me}/acks", f"{acks} of {len(self.members())} have it", mark="gone", detail="no majority",
                       row=me, order=index + 0.5, size=1)


raft_kv.main(DrawnRaftKv)
