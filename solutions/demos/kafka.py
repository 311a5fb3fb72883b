"""The node of the high-watermark demo: the reference solution, which also draws its log and the high watermark."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce, item, latest, reference

kafka = reference("kafka")
SHOWN = 6  # entries


def describe(entry: dict) -> str:
    return str(entry["request"].get("msg", f"({entry['request']['type']})"))


class DrawnBroker(kafka.Broker):
    def __init__(self, node, state):
        self.committed_keys = set()
        super().__init__(node, state)
        self.logs = Picture(node, "axis:the log of each broker")
        self.watermark = Picture(node, self.logs.what)
        after_each_event(node, self.draw)

    def show_metadata(self) -> None:
        super().show_metadata()
        if self.leading:
            remark = "" if self.has_min_isr(self.metadata["isr"]) else ", too few to commit anything"
            announce(self.node, f"lin-kv has the in-sync replicas {' '.join(self.metadata['isr'])}{remark}")

    def on_diverged(self, msg) -> None:
        before = list(self.log.entries)
        super().on_diverged(msg)
        for entry in before[len(self.log):]:
            announce(self.node, f"truncates {describe(entry)}, which the new leader does not have")

    def commit(self, end: int) -> None:
        before = {name: group.generation for name, group in self.state.groups.items()}
        is_new = self.leading and self.high_watermark >= self.epoch_start
        self.committed_keys.update(entry["request"].get("key") for entry in self.log.entries[self.high_watermark:end])
        super().commit(end)
        for name, group in self.state.groups.items():
            if is_new and group.generation != before.get(name):
                announce(self.node, f"group {name} rebalances: generation {group.generation} has the members "
                                    f"{' '.join(sorted(group.last_seen))}")

    def draw(self) -> None:
        self.logs.draw(self.log_items())
        if self.leading:
            label = f"high watermark (in sync: {' '.join(self.metadata['isr'])})"
            self.watermark.draw([item("watermark", label, from_=self.high_watermark, mark="focus")])
        else:
            self.watermark.shown = {}  # the line now belongs to the new leader

    def log_items(self) -> Iterator[Item]:
        """Clients get offsets within a key, which are positions in the log only if it has nothing else."""
        keys = {entry["request"].get("key") for entry in self.log.entries[self.high_watermark:]}
        keys |= self.committed_keys
        yield item(self.me, row=self.me, empty=True, rank=self.node.node_ids.index(self.me),
                   unit="offset" if len(keys) <= 1 else "position", min=0, max=max(3, len(self.log)), last=SHOWN)
        for offset, entry in latest(self.log.entries, SHOWN):
            committed = offset < self.high_watermark
            key = f"{entry['request']['key']}: " if len(keys - {None}) > 1 and "key" in entry["request"] else ""
            yield item(f"{self.me}/{offset}", key + describe(entry), tone=entry["epoch"], settled=committed,
                       row=self.me, from_=offset, to=offset + 1, durable=True, colour=None if committed else "tan",
                       detail=f"epoch {entry['epoch']}, {'readable' if committed else 'hidden'}")


if __name__ == "__main__":
    kafka.main(DrawnBroker)
