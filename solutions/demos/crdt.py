"""The node of the add-wins demo: the reference solution, whose OR-Set also draws its tags and tombstones."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, item, own_row, reference

crdt = reference("crdt")


class DrawnORSet(crdt.ORSet):
    def __init__(self, node):
        super().__init__(node)
        picture = Picture(node, "levels:an OR-Set: each add has a unique tag")
        after_each_event(node, lambda: picture.draw(self.items()))

    def add(self, element):
        super().add(element)
        self.node.log(f"add {element}: new tag {self.node.node_id}.{self.counter}")

    def remove(self, element):
        before = set(self.tombstones)
        super().remove(element)
        for tag in sorted(self.tombstones - before):
            self.node.log(f"remove {element}: tombstone for {tag}")

    def merge(self, state):
        before = len(self.adds), len(self.tombstones)
        super().merge(state)
        if (len(self.adds), len(self.tombstones)) != before:
            self.node.log(f"merged new updates: the set is {self.value()}")

    def items(self) -> Iterator[Item]:
        me = self.node.node_id
        yield own_row(self.node, "%s has {%s}" % (me, ", ".join(map(str, self.value()))))
        for order, (tag, element) in enumerate(sorted(self.adds.items())):
            is_removed = tag in self.tombstones
            yield item(f"{me}/{tag}", f"{element}, tag {tag}", tag, row=me, order=order,
                       mark="gone" if is_removed else None, detail="tombstone" if is_removed else None)


crdt.TYPES["or-set"] = DrawnORSet
crdt.main()
