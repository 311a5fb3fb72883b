"""causal: a multi-leader key-value store with causal+ consistency.

It follows COPS (Lloyd et al., "Don't Settle for Eventual", 2011, section 4), with one node for each data centre. Every
node accepts writes and replicates them in the background. A write carries a version, which decides conflicts, and the
versions of the writes that it depends on. A node holds it back until all of those are visible."""
import os
import sys
from typing import Any, NamedTuple

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path[:0] = [os.path.join(HERE, up) for up in ("..", "../../../core/sdk/python")]
import dlab  # noqa: E402
from dlab_validate import reject_malformed  # noqa: E402

Message = dict[str, Any]

RESEND_MS = 200
BATCH = 25         # writes in one message
SEGMENT = 100      # writes in one file
NODE_SLOTS = 1000  # a version is Lamport time * NODE_SLOTS + the node's number


class Write(NamedTuple):
    version: int
    key: int
    value: int
    deps: list[int]  # the versions of its nearest dependencies


class Replica:
    def __init__(self, node: dlab.Node) -> None:
        self.node = node
        self.number = 0
        self.writes: dict[int, Write] = {}  # by version: all that this node has received. Only this is on disk
        self.held: list[Write] = []         # those that wait for a dependency
        self.visible: set[int] = set()      # the versions of the others, even if they have lost a conflict
        self.store: dict[int, Write] = {}   # key -> the visible write that wins
        self.unacked: dict[str, set[int]] = {}  # peer -> the versions of this node's writes that it may lack
        self.requests: list[Message] = []   # those that wait for their context
        self.highest_version = 0
        self.segments = 0                   # the number of files with older writes
        self.recent: list[Write] = []       # the writes that are not in a segment yet
        self.timer_is_set = False
        for name in ("init", "write", "read", "replicate", "ack"):
            node.on(name, getattr(self, "on_" + name))

    def on_init(self, msg: Message) -> None:
        self.number = self.node.node_ids.index(self.node.node_id) + 1
        self.load()
        own = [version for version in self.writes if version % NODE_SLOTS == self.number]
        self.unacked = {peer: set(own) for peer in self.node.node_ids if peer != self.node.node_id}
        self.resend()

    def save(self) -> None:
        """Saves only the recent writes. Once there are many, they become a segment, which never changes."""
        self.node.save("writes", self.recent)
        if len(self.recent) >= SEGMENT:
            self.node.save(f"segment-{self.segments}", self.recent)
            self.segments, self.recent = self.segments + 1, []

    def load(self) -> None:
        while segment := self.node.load(f"segment-{self.segments}"):
            self.accept([Write(*fields) for fields in segment])
            self.segments, self.recent = self.segments + 1, []
        recent = [Write(*fields) for fields in self.node.load("writes") or []]
        self.accept([write for write in recent if write.version not in self.writes])

    # --- clients ---

    def on_write(self, msg: Message) -> None:
        if not reject_malformed(self.node, msg, "key:int value:int context?:[int]"):
            self.requests.append(msg)
            self.serve_requests()

    def on_read(self, msg: Message) -> None:
        if not reject_malformed(self.node, msg, "key:int context?:[int]"):
            self.requests.append(msg)
            self.serve_requests()

    def serve_requests(self) -> None:
        requests, self.requests = self.requests, []
        for msg in requests:
            context = msg["body"].get("context", [])
            if not self.can_serve(msg, context):
                self.requests.append(msg)
            elif msg["body"]["type"] == "write":
                self.serve_write(msg, context)
            else:
                self.serve_read(msg, context)

    def can_serve(self, msg: Message, context: list[int]) -> bool:
        """A client that comes from another node may have seen writes that this one lacks."""
        return self.visible.issuperset(context)

    def serve_write(self, msg: Message, context: list[int]) -> None:
        write = Write(self.next_version(), msg["body"]["key"], msg["body"]["value"], self.dependencies(context))
        self.accept([write])
        self.save()
        self.replicate(write)
        self.node.reply(msg, {"type": "write_ok", "context": self.context_after_write(context, write)})

    def serve_read(self, msg: Message, context: list[int]) -> None:
        write = self.store.get(msg["body"]["key"])
        if write:
            context = self.context_after_read(context, write)
        self.node.reply(msg, {"type": "read_ok", "value": write.value if write else None, "context": context})

    def dependencies(self, context: list[int]) -> list[int]:
        """A write depends on what its client has seen, not on everything that this node has."""
        return context

    def context_after_read(self, context: list[int], write: Write) -> list[int]:
        return sorted({*context, write.version})

    def context_after_write(self, context: list[int], write: Write) -> list[int]:
        """The write depends on the whole old context, so it can stand for it."""
        return [write.version]

    # --- conflicts ---

    def next_version(self) -> int:
        """A Lamport timestamp above every version that this node has seen. The node's number breaks ties."""
        return (self.highest_version // NODE_SLOTS + 1) * NODE_SLOTS + self.number

    def wins(self, write: Write, current: Write) -> bool:
        return write.version > current.version

    # --- dependencies ---

    def accept(self, writes: list[Write]) -> None:
        """Adds new writes, and makes visible all that can be."""
        for write in writes:
            self.writes[write.version] = write
            self.recent.append(write)
            self.highest_version = max(self.highest_version, write.version)
        # A write has a higher version than its dependencies, so one pass in that order is enough.
        candidates, self.held = sorted(self.held + writes), []
        for write in candidates:
            if self.is_ready(write):
                self.make_visible(write)
            else:
                self.held.append(write)
                if write in writes:
                    self.node.log(f"holds back key {write.key} = {write.value}: a dependency is missing")
        self.show_held(candidates)

    def is_ready(self, write: Write) -> bool:
        """COPS's dep_check, but for the exact versions: a concurrent higher version has other dependencies."""
        return self.visible.issuperset(write.deps)

    def make_visible(self, write: Write) -> None:
        self.visible.add(write.version)
        if write.key not in self.store or self.wins(write, self.store[write.key]):
            self.store[write.key] = write
            self.node.show("store", f"k{write.key}", str(write.value), tone=write.version % NODE_SLOTS)

    # --- replication ---

    def replicate(self, write: Write) -> None:
        for peer, versions in self.unacked.items():
            versions.add(write.version)
            self.node.send(peer, {"type": "replicate", "writes": [write]})
        self.set_timer()

    def set_timer(self) -> None:
        if not self.timer_is_set and any(self.unacked.values()):
            self.timer_is_set = True
            self.node.timer("resend", RESEND_MS, self.resend)

    def resend(self) -> None:
        for peer, versions in self.unacked.items():
            writes = [self.writes[version] for version in sorted(versions)]
            for start in range(0, len(writes), BATCH):
                self.node.send(peer, {"type": "replicate", "writes": writes[start:start + BATCH]})
        self.timer_is_set = False
        self.set_timer()

    def on_replicate(self, msg: Message) -> None:
        writes = [Write(*fields) for fields in msg["body"]["writes"]]
        new = [write for write in writes if write.version not in self.writes]
        if new:
            self.accept(new)
            self.save()
            self.serve_requests()
        self.node.send(msg["src"], {"type": "ack", "versions": [write.version for write in writes]})

    def on_ack(self, msg: Message) -> None:
        self.unacked[msg["src"]].difference_update(msg["body"]["versions"])

    # --- the dashboard ---

    def show_held(self, candidates: list[Write]) -> None:
        """For each key, the newest value that is held back."""
        values = {write.key: str(write.value) for write in self.held}
        keys = sorted({write.key for write in candidates})
        self.node.show_all("held", [(f"k{key}", values.get(key)) for key in keys])


def main(replica: type[Replica] = Replica) -> None:
    node = dlab.Node()
    replica(node)
    node.run()


if __name__ == "__main__":
    main()
