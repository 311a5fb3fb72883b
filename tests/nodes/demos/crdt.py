"""The node of the add-wins demo: the reference's OR-Set, which also draws its tags, its tombstones and its value."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, item, reference

crdt = reference("crdt")


class DrawnORSet(crdt.ORSet):
    def __init__(self, node):
        super().__init__(node)
        picture = Picture(node, "levels:an OR-Set: each add has a unique tag")
        after_each_event(node, lambda: picture.draw(self.items()))

    def items(self) -> Iterator[Item]:
        me, value = self.node.node_id, self.value()
        yield item(me, empty=True, row=me, rank=self.node.node_ids.index(me), size=3)
        for order, (tag, element) in enumerate(sorted(self.adds.items())):
            removed = tag in self.tombstones
            yield item(f"{me}/{tag}", f"add {element}, tag {tag}", detail="removed: tombstone" if removed else "live",
                       mark="gone" if removed else None, colour="green", row=me, order=order, size=1)
        yield item(me + "/cart", "cart = {%s}" % ", ".join(map(str, value)), row=me, order=len(self.adds), size=1,
                   column=max(2, len(self.adds)), mark="focus" if value else None, colour="blue")


crdt.main(DrawnORSet)
