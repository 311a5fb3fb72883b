"""The node of the replication-lag demo: the reference solution, which also draws its log and what its clients got."""
from collections.abc import Iterator

from drawing import (Item, Picture, after_each_event, announce, announce_logs, backwards, before_each_reply, item,
                     latest_writes, own_row, reference)

replication = reference("replication")
SHOWN = 4  # entries


def describe(position: int, entry: list[int]) -> str:
    return "#{}: key {} = {}".format(position, *entry) if entry else f"#{position}: a read"


class DrawnReplica(replication.Replica):
    def __init__(self, node):
        super().__init__(node)
        self.acknowledged: set[str] = set()  # the entries that this node has acknowledged to clients
        self.discarded: list[tuple[int, list[int]]] = []  # position and entry
        self.read = (0, None)  # the position and the value of the latest read
        before_each_reply(node, self.note_reply)
        announce_logs(node, "the chain of")
        picture = Picture(node, "levels:the log of each replica")
        after_each_event(node, lambda: picture.draw(self.items()))

    def note_reply(self, msg, body):
        if body["type"] == "write_ok":
            self.acknowledged.add(describe(body["token"], self.log[body["token"] - 1]))

    def append(self, entry):
        if self.is_async:
            self.node.log(f"acknowledges position {len(self.log) + 1} without waiting for a follower")
        return super().append(entry)

    def read_reply(self, msg, position):
        reply = super().read_reply(msg, position)
        self.node.log(f"read {reply['value']} from its own log, at position {position}")
        self.read = position, reply["value"]
        return reply

    def replace_log(self, entries):
        lost = [(i + 1, entry) for i, entry in enumerate(self.log) if entry and entries[i:i + 1] != [entry]]
        for position, entry in lost:
            announce(self.node, f"discards {describe(position, entry)}, which the new leader does not have")
        self.discarded += lost
        self.read = 0, None
        super().replace_log(entries)

    def role(self) -> str:
        return "leader" if self.is_leader else "follower"

    def remark(self, position: int):
        if any(waiting[0] == position for waiting in self.waiting):
            return "the client waits"
        if self.read[0] == position == len(self.log) and self.read[1] is not None:
            return f"a client read {self.read[1]}"
        return "acknowledged" if describe(position, self.log[position - 1]) in self.acknowledged else None

    def items(self) -> Iterator[Item]:
        me = self.node.node_id
        yield own_row(self.node, f"{me} {self.role()}", detail=f"epoch {self.epoch}")
        for position, entry in latest_writes(backwards(self.log, 1), SHOWN, lambda each: not each[1]):
            yield item(f"{me}/{position}", describe(position, entry), str(entry), row=me, index=position,
                       detail=self.remark(position), durable=True)
        for i, (position, entry) in enumerate(self.discarded[-2:]):
            label = describe(position, entry)
            yield item(f"{me}/lost{i or ''}", label, row=me, order=len(self.log) + 1, mark="gone",
                       detail="acknowledged, LOST" if label in self.acknowledged else "discarded")
        for position, _, _ in self.waiting:
            if position > len(self.log):
                yield item(f"{me}/read", "a read waits", row=me, order=position + 1, mark="focus",
                           detail=f"for position {position}")


class DrawnChain(DrawnReplica, replication.Chain):
    def role(self) -> str:
        return "head" if self.is_leader else "middle" if self.successors else "tail"


if __name__ == "__main__":
    replication.main(DrawnReplica, DrawnChain)
