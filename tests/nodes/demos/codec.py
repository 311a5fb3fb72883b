"""The node of the rolling-upgrade demo: the reference solution, which also draws the last record that it wrote."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, item, reference

codec = reference("codec")


class DrawnCodec(codec.Codec):
    def __init__(self):
        super().__init__()
        self.account: dict = {}
        self.unknown = b""
        picture = Picture(self.node, "levels:the account, as each node last wrote it")
        after_each_event(self.node, lambda: picture.draw(self.items()))

    def write_back(self, account, unknown):
        self.account, self.unknown = account, unknown
        return super().write_back(account, unknown)

    def items(self) -> Iterator[Item]:
        me = self.node.node_id
        yield item(me, f"{me}: schema v{self.version}", empty=True, row=me, rank=self.node.node_ids.index(me), size=9,
                   detail="old code" if self.version == 1 else "new code")
        if not self.account:
            return
        yield item(me + ".id", "id", detail=str(self.account["id"]), row=me, order=0, size=2, colour="blue")
        yield item(me + ".balance", "balance", detail=str(self.account["balance"]), row=me, order=1, size=3,
                   colour="blue")
        if self.account.get("email"):
            yield item(me + ".email", f"field {codec.EMAIL}: email", detail=self.account["email"], row=me, order=2,
                       size=4, colour="green")
        if self.unknown:
            number, _, _ = self.read_field(codec.Reader(self.unknown))
            yield item(me + ".unknown", f"field {number}: unknown", detail=f"{len(self.unknown)} bytes copied", row=me,
                       order=3, size=4, colour="orange", mark="focus")


DrawnCodec().node.run()
