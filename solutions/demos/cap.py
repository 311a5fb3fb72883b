"""The node of the cap demo: the reference solution, which also draws its copies, its link and its latest result."""
from collections.abc import Iterator
from typing import Optional

from drawing import Item, Picture, after_each_event, before_each_reply, item, reference

cap = reference("cap")

TITLES = {"ap": "AP register: always replies", "cp": "CP register: needs a majority"}
ERRORS = {cap.UNAVAILABLE: ("refused", "no majority"), cap.OUTCOME_UNKNOWN: ("unknown", "no majority")}
UNREACHABLE = {"mark": "gone", "label": "unreachable"}
SILENCE_MS = 2 * cap.GOSSIP_MS


class DrawnCap(cap.Cap):
    def __init__(self):
        super().__init__()
        self.heard_ms: dict[str, int] = {}  # when each peer's gossip last arrived
        self.results: dict[str, tuple[dict, dict]] = {}  # by register: a request and its reply, until the copy changes
        self.replied_ms: dict[str, int] = {}  # when each of those replies was sent
        before_each_reply(self.node, self.note_reply)
        self.pictures = {register: Picture(self.node, "graph:" + title) for register, title in TITLES.items()}
        after_each_event(self.node, self.draw)

    def note_reply(self, msg, body):
        """A successful write shows in the copy itself."""
        register, _, operation = msg["body"]["type"].partition("_")
        if operation == "read" or body["type"] == "error":
            self.results[register] = msg["body"], body
            self.replied_ms[register] = self.node.now()

    def show(self, register):
        super().show(register)
        self.results.pop(register, None)

    def on_gossip(self, msg):
        self.heard_ms[msg["src"]] = self.node.now()
        super().on_gossip(msg)

    def hears(self, peer: str) -> bool:
        return self.node.now() - self.heard_ms.get(peer, 0) <= SILENCE_MS

    def link(self, register: str) -> Optional[dict]:
        """The link to the left neighbour."""
        place = self.node.node_ids.index(self.node.node_id)
        peer = self.node.node_ids[place - 1]
        return {"at": f"{register}.{peer}", **({} if self.hears(peer) else UNREACHABLE)} if place else None

    def heard_peers(self) -> list[str]:
        return [peer for peer in self.peers if self.hears(peer)]

    def reach(self) -> Optional[str]:
        """The picture has only the links between neighbours."""
        heard = self.heard_peers()
        return None if heard == self.peers else f"hears {' '.join(heard) or 'no node'}"

    def items(self, register: str) -> Iterator[Item]:
        """The nodes form a row. The last has its result beside it, and the others inside."""
        me, value = self.node.node_id, self.copies[register].value
        result = self.result_item(register, *self.results[register]) if register in self.results else None
        is_last = me == self.node.node_ids[-1]
        detail = f"{result.text['from']['label']}: {result.text['label']}" if result and not is_last else None
        yield item(f"{register}.{me}", f"{me}: x = {value}", layer=self.node.node_ids.index(me), row=0,
                   links=self.link(register), tone=value, detail=detail or self.reach())
        if result and is_last:
            yield result

    def result_item(self, register: str, request: dict, reply: dict) -> Item:
        copy = f"{register}.{self.node.node_id}"
        name = f"{request['type'].partition('_')[2]} {request.get('value', '')}".strip()
        keys = {"layer": len(self.node.node_ids), "row": 0, "from_": {"at": copy, "label": name}}
        if reply["type"] == "error":
            label, detail = ERRORS.get(reply["code"], ("refused", "bad request"))
            if 1 + sum(ms > self.replied_ms[register] for ms in self.heard_ms.values()) >= self.quorum():
                return item(copy + ".result", f"earlier: {label}", mark="faint", **keys)
            return item(copy + ".result", label, detail=detail, mark="gone", **keys)
        detail = "local copy" if register == "ap" else "majority"
        if register == "ap" and self.reach():
            detail = "maybe stale"
        return item(copy + ".result", f"returns {reply['value']}", tone=reply["value"], detail=detail, **keys)

    def draw(self) -> None:
        for register, picture in self.pictures.items():
            picture.draw(self.items(register))


cap.main(DrawnCap)
