"""The node of the exactly-once demo: the reference solution, which also draws each copy of a request and its effect."""
import sys
from collections import Counter
from collections.abc import Iterator
from functools import cached_property

from drawing import SOLUTIONS, Item, Picture, after_each_event, announce, before_each_reply, item, reference

sys.path.append(str(SOLUTIONS.parent / "core/sdk/python"))
import dlab  # noqa: E402

SHOWN = 4  # tries of each front end


def name_of_copy(key: str, msg_id: int) -> str:
    """Both ends know it. Scenarios use the short names of n2's first incarnation."""
    incarnation = key.rpartition("-")[0]
    return str(msg_id % 1000) + ("" if incarnation == "n2-1" else "." + incarnation)


def add_copy(copies: list[dict], copy: dict) -> None:
    """The first and the latest copy of a request stay longest."""
    copies.append(copy)
    between = [each for i, each in enumerate(copies)
               if each["number"] > 1 and any(later["key"] == each["key"] for later in copies[i + 1:])]
    if len(copies) > SHOWN:
        copies.remove(between[-1] if between else copies[0])


class DrawnNode(dlab.Node):
    """The reference is a script, so this extends its node instead."""
    title = "retries with an idempotency key"

    def run(self):
        self.script = sys.modules["reference_exactly_once"]
        self.tries: list[dict] = []  # at a front end
        self.copies: Counter[str] = Counter()  # that were sent or have arrived, by key
        self.excess = 0  # what n1 has added more than once
        self.read_value = None  # what a front end's latest read returned, until its next try
        before_each_reply(self, self.note_reply)
        self.on("apply", self.on_apply)
        picture = Picture(self, "graph:" + self.title)
        after_each_event(self, lambda: picture.draw(self.server() if self.node_id == "n1" else self.front_end()))
        super().run()

    @cached_property
    def arrivals(self) -> dict[str, list[dict]]:
        """At n1, by front end. They are saved, so that a try still has its arrow after n1 restarts."""
        return self.load("arrivals") or {}

    def rpc(self, dest, body, on_answer, timeout_ms=1000):
        attempt = {**body, "outcome": "waiting"}

        def answered(answer):
            attempt["outcome"] = "no reply in time" if answer["body"]["type"] == "error" else "reply: ok"
            on_answer(answer)

        super().rpc(dest, body, answered, timeout_ms)
        if body["type"] == "apply":
            self.copies[body["key"]] += 1
            attempt.update(name=name_of_copy(body["key"], self._last_id), number=self.copies[body["key"]])
            add_copy(self.tries, attempt)
            self.read_value = None

    def note_reply(self, msg, body):
        if body["type"] == "read_ok":
            self.read_value = body["value"]

    def on_apply(self, msg):
        body, before = msg["body"], self.script.value
        if msg["src"] not in self.node_ids:
            return self.script.apply(msg)
        key, was_known = body["key"], body["key"] in self.script.seen
        self.script.apply(msg)
        applied = not was_known and key in self.script.seen
        self.excess += self.script.value - before if self.copies[key] else 0
        self.copies[key] += 1
        name = name_of_copy(key, body["msg_id"])
        arrivals = self.arrivals.setdefault(msg["src"], [])
        is_duplicate = any(earlier["name"] == name for earlier in arrivals)  # by the network
        outcome = "new key: apply" if applied else "known key: skip" if was_known else "expired: ignore"
        add_copy(arrivals, {**body, "name": f"{name}.{self.copies[key]}" if is_duplicate else name, "try": name,
                            "applied": applied, "outcome": outcome, "number": self.copies[key]})
        self.save("arrivals", self.arrivals)
        announce(self, f"applies {key}: the counter is {self.script.value}" if applied else
                 f"gets {'a duplicate' if was_known else 'an expired copy'} of {key}, and does not apply it")

    def front_end(self) -> Iterator[Item]:
        """It cannot tell whether a message was lost, or which. The key `guess` is not drawn; scenarios expect it."""
        for attempt in self.tries:
            is_lost = attempt["outcome"] == "no reply in time"
            yield item("try" + attempt["name"], f"{self.node_id}, try {attempt['number']}: add {attempt['delta']}",
                       detail=attempt["outcome"], layer=0, heading="front end", colour="blue",
                       mark="gone" if is_lost else None, guess="reply lost" if is_lost else None)
        if self.read_value is not None:
            yield item("read", f"the client reads {self.read_value}", detail=f"at {self.node_id}", layer=2,
                       row=1, colour="tan")

    def arrival(self, copy: dict) -> Item:
        return item("arrival" + copy["name"], copy["outcome"], detail="key " + copy["key"],
                    colour="green" if copy["applied"] else "teal", **self.place(copy))

    def place(self, copy: dict) -> dict:
        effect = {"at": "counter", "label": f"{copy['delta']:+}", "mark": "focus"} if copy["applied"] else None
        return {"layer": 1, "heading": "server n1", "from_": "try" + copy["try"], "to": effect}

    def server(self) -> Iterator[Item]:
        for arrivals in self.arrivals.values():
            yield from map(self.arrival, arrivals)
        yield item("counter", f"counter = {self.script.value}", layer=2, row=0, heading="n1's state", mark="focus",
                   detail=f"should be {self.script.value - self.excess}" if self.excess else None,
                   colour="red" if self.excess else "green")


def main(kind: type[DrawnNode] = DrawnNode) -> None:
    setattr(dlab, "Node", kind)
    reference("exactly-once")


if __name__ == "__main__":
    main()
