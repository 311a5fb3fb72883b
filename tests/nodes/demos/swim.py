"""The node of the suspicion demo: the reference solution, which also draws whom it suspects, and for how long."""
from drawing import item, reference

swim = reference("swim")
PICTURE = "axis:what each member believes"


class DrawnSwim(swim.Swim):
    def init(self, msg):
        super().init(msg)
        self.suspected_ms: dict[str, int] = {}  # by member, since when
        self.ticked_ms = 0
        self.draw("row", empty=True, now=True, unit="ms")

    def draw(self, name: str, label=None, **keys) -> None:
        self.node.show(PICTURE, *item(f"{self.me}/{name}", label, row=self.me, rank=self.node.node_ids.index(self.me),
                                      durable=True, **keys))

    def tick(self):
        """A node notices a pause afterwards, from its late timer."""
        now = self.node.now()
        if now - self.ticked_ms > 2 * self.period:
            self.draw("paused", "paused", from_=self.ticked_ms + self.period, to=now, mark="faint")
        self.ticked_ms = now
        super().tick()

    def ping_one(self, name):
        """The Network view has a node's latest cell below its name."""
        self.node.show("ping", "to", name)
        super().ping_one(name)

    def ask_others(self, name):
        self.node.show("ping", "no reply", name)
        super().ask_others(name)

    def object(self, what):
        refutation = super().object(what)
        self.draw("refutes", f"{self.me} refutes", from_=self.node.now(), colour="green",
                  detail=f"incarnation {refutation[0]}")
        return refutation

    def know(self, name, what):
        super().know(name, what)
        now, state = self.node.now(), what[1]
        if state == swim.SUSPECTED:
            since = self.suspected_ms.setdefault(name, now)
            self.draw(name, f"suspects {name}", from_=since, open=True, colour="orange")
        elif name in self.suspected_ms:
            self.draw(name, f"suspects {name}", from_=self.suspected_ms.pop(name), to=now, colour="orange",
                      detail="refuted" if state == swim.ALIVE else "no refutation")
        if state == swim.DEAD:
            self.draw(f"{name} dead", f"{name} dead", from_=now, open=True, mark="gone")


swim.main(DrawnSwim)
