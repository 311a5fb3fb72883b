"""The node of the cap demo: the reference solution, which also draws its copies, its link and its latest read."""
from collections.abc import Iterator
from functools import partial

from drawing import Item, Picture, after_each_event, item, reference

cap = reference("cap")

TITLES = {"ap": "AP register: always replies", "cp": "CP register: needs a majority"}
COLOURS = ("tan", "orange", "blue", "purple")
SILENCE_MS = 2 * cap.GOSSIP_MS


class DrawnCap(cap.Cap):
    def __init__(self):
        super().__init__()
        self.heard_ms: dict[str, int] = {}  # when each peer's gossip last arrived
        self.reads: dict[str, dict] = {}  # the reply to each register's latest read, until its copy changes
        self.node.reply = partial(self.note_reply, self.node.reply)
        self.pictures = {register: Picture(self.node, "graph:" + title) for register, title in TITLES.items()}
        after_each_event(self.node, self.draw)

    def note_reply(self, reply, msg, body):
        register, _, operation = msg["body"]["type"].partition("_")
        if operation == "read":
            self.reads[register] = body
        return reply(msg, body)

    def refuse(self, msg):
        super().refuse(msg)
        self.reads["cp"] = {}

    def show(self, register):
        super().show(register)
        self.reads.pop(register, None)

    def on_gossip(self, msg):
        self.heard_ms[msg["src"]] = self.node.now()
        super().on_gossip(msg)

    def items(self, register: str) -> Iterator[Item]:
        """The nodes form a row, and only the links between neighbours are drawn."""
        me, value = self.node.node_id, self.copies[register].value
        place = self.node.node_ids.index(me)
        link = None
        if place:
            left = self.node.node_ids[place - 1]
            link = {"at": f"{register}.{left}"}
            if self.node.now() - self.heard_ms.get(left, 0) > SILENCE_MS:
                link.update(mark="gone", label="partition")
        yield item(f"{register}.{me}", f"{me}: x = {value}", layer=place, links=link, colour=COLOURS[value % 4])
        if register in self.reads:
            got = self.reads[register].get("value")
            keys = {"layer": len(self.node.node_ids), "from_": {"at": f"{register}.{me}", "label": "read"}}
            if got is None:
                yield item(register + ".read", "refused", detail="no majority", mark="gone", **keys)
            else:
                yield item(register + ".read", f"returns {got}", colour=COLOURS[got % 4],
                           detail="local copy" if register == "ap" else "majority", **keys)

    def draw(self) -> None:
        for register, picture in self.pictures.items():
            picture.draw(self.items(register))


cap.main(DrawnCap)
