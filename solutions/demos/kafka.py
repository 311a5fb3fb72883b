"""The node of the high-watermark demo: the reference solution, which also draws its log and the high watermark."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, item, reference

kafka = reference("kafka")


class DrawnBroker(kafka.Broker):
    def __init__(self, node, state):
        super().__init__(node, state)
        self.logs = Picture(node, "axis:the log of each broker")
        self.watermark = Picture(node, self.logs.what)
        after_each_event(node, self.draw)

    def draw(self) -> None:
        self.logs.draw(self.log_items())
        if self.leading:
            label = f"high watermark (in sync: {' '.join(self.metadata['isr'])})"
            self.watermark.draw([item("watermark", label, from_=self.high_watermark, mark="focus")])
        else:
            self.watermark.shown = {}  # the line now belongs to the new leader

    def log_items(self) -> Iterator[Item]:
        yield item(self.me, row=self.me, empty=True, rank=self.node.node_ids.index(self.me), unit="offset",
                   min=0, max=max(3, len(self.log)))
        for offset, entry in enumerate(self.log.entries):
            committed = offset < self.high_watermark
            yield item(f"{self.me}/{offset}", entry["request"].get("msg", "-"), tone=entry["epoch"], settled=committed,
                       row=self.me, from_=offset, to=offset + 1, durable=True, colour=None if committed else "tan",
                       detail=f"epoch {entry['epoch']}, {'readable' if committed else 'hidden'}")


kafka.main(DrawnBroker)
