"""The node of the suspicion demo: the reference solution, which also draws its latest update, and its source."""
from drawing import item, reference

swim = reference("swim")
PICTURE = "graph:each member's latest update, and who told it"
ARROW_MS = 700  # how long an arrow stays, at least
COLOURS = ("green", "orange", "red")  # by state


class DrawnSwim(swim.Swim):
    def init(self, msg):
        super().init(msg)
        self.carrier = None  # the edge for the message whose updates are being learned
        self.draw("all alive", "incarnation 0", colour="blue")

    def draw(self, label: str, detail: str, arrow_ms: int = ARROW_MS, **keys) -> None:
        self.vertex = item(self.me, f"{self.me}: {label}", detail=detail, layout="ring", **keys)
        self.arrow_ends_ms = self.node.now() + arrow_ms
        self.node.show(PICTURE, *self.vertex)

    def tick(self):
        if self.node.now() >= self.arrow_ends_ms and self.vertex.text.pop("from", None):
            self.node.show(PICTURE, *self.vertex)
        super().tick()

    def ping(self, msg):
        self.carrier = {"at": msg["src"], "label": "ping"}
        super().ping(msg)

    def ping_req(self, msg):
        self.carrier = {"at": msg["src"], "label": "ping_req"}
        super().ping_req(msg)

    def ask(self, name, body, then, wait_ms):
        def answered(msg):
            self.carrier = {"at": name, "label": "ack"}
            self.learn(msg["body"].get("news", {}))
            then(msg["body"]["type"] != "error")
        self.node.rpc(name, dict(body, news=self.news(name)), answered, wait_ms)

    def learn(self, news):
        super().learn(news)
        self.carrier = None

    def ask_others(self, name):
        self.node.show("probe", name, f"no ack from {name}", tone="silent")
        super().ask_others(name)

    def describe(self, state: int) -> str:
        """All members in this state, as in "n1 n2 dead", or "" if there are none."""
        names = [name for name in sorted(self.known) if self.known[name][1] == state]
        return " ".join([*names, swim.WORDS[state]]) if names else ""

    def know(self, name, what):
        """Every suspected or dead member is named, so that members which agree look alike."""
        super().know(name, what)
        incarnation, state = what
        label = f"{name} alive" if state == swim.ALIVE else self.describe(state)
        others = ", ".join(filter(None, (self.describe(s) for s in (swim.SUSPECTED, swim.DEAD) if s != state)))
        detail = others or f"incarnation {incarnation}"
        if name == self.me:
            self.draw("refutes" if self.carrier else label, detail, self.period // 4, colour=COLOURS[state],
                      mark="focus", from_=self.carrier)
        elif self.carrier or state == swim.ALIVE:
            self.draw(label, detail, colour=COLOURS[state], from_=self.carrier and dict(self.carrier, mark="focus"))
        else:
            reason = "no refutation" if state == swim.DEAD else "its probes failed"
            self.draw(label, others or reason, colour=COLOURS[state], mark="focus")


swim.main(DrawnSwim)
