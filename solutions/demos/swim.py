"""The node of the suspicion demo: the reference solution, which also draws whom it suspects, and why."""
from drawing import announce, announce_logs, item, reference

swim = reference("swim")
PICTURE = "graph:what each member believes, and who told it"
ARROW_MS = 700  # how long an arrow stays, at least
COLOURS = ("green", "orange", "red")  # by state


class DrawnSwim(swim.Swim):
    def init(self, msg):
        super().init(msg)
        self.carrier = None  # the edge for the message whose updates are being learned
        self.unanswered = set()  # the members that this one is probing indirectly
        announce_logs(self.node, "suspects", "refutes", "declares")
        self.draw("incarnation 0", colour="blue")

    def draw(self, detail: str, arrow_ms: int = ARROW_MS, news: str = "", **keys) -> None:
        self.vertex = item(self.me, f"{self.me}: {news or self.beliefs()}", detail=detail, layout="ring", **keys)
        self.arrow_ends_ms = self.node.now() + arrow_ms
        self.node.show(PICTURE, *self.vertex)

    def tick(self):
        keys = self.vertex.text
        if self.node.now() >= self.arrow_ends_ms and ("from" in keys or "mark" in keys):
            self.draw(keys["detail"], colour=keys["colour"])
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
            if body.get("who") in self.unanswered and msg["body"]["type"] != "error":
                self.unanswered.remove(body["who"])
                announce(self.node, f"no ack from {body['who']}, but an indirect probe succeeds")
            then(msg["body"]["type"] != "error")
        self.node.rpc(name, dict(body, news=self.news(name)), answered, wait_ms)

    def learn(self, news):
        super().learn(news)
        self.carrier = None

    def ask_others(self, name):
        self.node.show("probe", name, f"no ack from {name}", tone="silent")
        self.unanswered.add(name)
        super().ask_others(name)

    def describe(self, state: int) -> str:
        """All members in this state, as in "n1 n2 dead", or "" if there are none."""
        names = [name for name in sorted(self.known) if self.known[name][1] == state]
        return " ".join([*names, swim.WORDS[state]]) if names else ""

    def beliefs(self) -> str:
        failed = ", ".join(filter(None, map(self.describe, (swim.SUSPECTED, swim.DEAD))))
        return "has left" if self.has_left() else failed or f"all {len(self.known)} alive"

    def know(self, name, what):
        super().know(name, what)
        incarnation, state = what
        colour = COLOURS[max(known[1] for known in self.known.values())]
        detail = f"{name}: incarnation {incarnation}"
        if name == self.me:
            self.draw(f"incarnation {incarnation}", self.period // 4, "refutes" if self.carrier else "", colour=colour,
                      mark="focus", from_=self.carrier)
        elif self.carrier or state == swim.ALIVE:
            self.draw(detail, colour=colour, from_=self.carrier and dict(self.carrier, mark="focus"))
        else:
            self.draw("no refutation" if state == swim.DEAD else "its probes failed", colour=colour, mark="focus")


swim.main(DrawnSwim)
