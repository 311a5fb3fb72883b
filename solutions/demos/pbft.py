"""The node of the traitor demo. As primary, n1 gives each backup another sequence number for the same request."""
from collections.abc import Iterator

from drawing import Item, item
from pbft_replica import DrawnReplica, pbft

BYZANTINE = "n1"


class Traitor(DrawnReplica):
    def __init__(self, node):
        super().__init__(node)
        self.lies: dict[str, tuple[int, str]] = {}  # the number and digest that each backup was last given

    def order(self):
        if self.me != BYZANTINE:
            super().order()
            return
        for digest in self.waiting.keys() - self.ordered:
            self.ordered.add(digest)
            self.node.log("lies: gives each backup another sequence number for the same request")
            for name in self.names[1:]:
                self.node.send(name, self.message("pre_prepare", 0, self.next, digest))
                self.lies[name] = self.next, digest
                self.next += 1

    def block_name(self, number: int) -> str:
        """In view 0, only one backup has each number."""
        return f"votes-0-{number}" if self.active_view == 0 and not self.executed else super().block_name(number)

    def blocks(self) -> Iterator[Item]:
        if self.lies and self.active_view == 0:
            for name, (number, digest) in self.lies.items():
                yield item(f"to {name}", f"{self.describe(digest)} as #{number}", detail=f"sent to {name}",
                           colour="red", row=self.me, order=number)
        else:
            yield from super().blocks()


pbft.main(Traitor)
