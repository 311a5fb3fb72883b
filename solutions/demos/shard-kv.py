"""The node of the shard-handoff demo: the reference solution, whose leaders also draw their group's shards."""
from collections.abc import Iterator
from itertools import groupby

from drawing import Item, Picture, after_each_event, before_each_reply, item, reference

shard_kv = reference("shard-kv")

COLOURS = {1: "blue", 2: "purple"}
WORDS = {"serving": "serving", "frozen": "FROZEN"}


class DrawnShardKv(shard_kv.ShardKv):
    def __init__(self, node):
        super().__init__(node)
        self.picture = Picture(node, "levels:shards")
        self.replied = ""  # the type of the latest reply about a key
        before_each_reply(node, self.note_reply)
        after_each_event(node, self.draw)

    def note_reply(self, msg, body):
        if "key" in msg["body"] and body["type"] != "error":
            self.replied = body["type"]

    def draw(self) -> None:
        """A deposed leader leaves the items to its successor, which shows all of them again."""
        if self.role != "leader":
            self.picture.shown = {}
        elif self.group:
            self.picture.draw(self.group_items())
        else:
            self.picture.draw(self.controller_items())

    def heading(self, row: str, config: shard_kv.Json) -> Item:
        return item(f"g{self.group}", row, row=row, empty=True, rank=self.group, size=shard_kv.SHARDS,
                    detail=f"config {config['number']}")

    def block(self, row: str, shards: list[int], **keys) -> Item:
        """Adjacent shards. The block is named after the last one."""
        label = f"shards {shards[0]} to {shards[-1]}" if len(shards) > 1 else f"shard {shards[0]}"
        return item(f"g{self.group}/{shards[-1]}", label, row=row, column=shards[0], order=shards[0], size=len(shards),
                    **keys)

    def controller_items(self) -> Iterator[Item]:
        config = self.store.configs[-1]
        yield self.heading("controller", config)
        for owner, shards in groupby(range(shard_kv.SHARDS), config["shards"].__getitem__):
            yield self.block("controller", list(shards), colour=COLOURS.get(owner), tone=owner,
                             detail=f"assigned to group {owner}")

    def group_items(self) -> Iterator[Item]:
        row = f"group {self.group}"
        yield self.heading(row, self.store.config)
        for state, adjacent in groupby(range(shard_kv.SHARDS), self.store.state):
            shards = list(adjacent)
            if state == "arriving":
                yield self.block(row, shards, mark="faint", detail="awaited, not served", arrow="transfer waits")
            elif state != "absent":
                data = [f"key {key} = {value}" for shard in shards for key, value in self.store.data[shard].map.items()]
                frozen = state == "frozen"
                if data and self.replied and not frozen:
                    data.append(f"replied {self.replied}")
                yield self.block(row, shards, colour="orange" if frozen else COLOURS.get(self.group), tone=self.group,
                                 mark="focus" if frozen else None, detail=", ".join([WORDS[state], *data]))


shard_kv.raft_kv.main(DrawnShardKv)
