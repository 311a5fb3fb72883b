"""The reference solution of pbft, which also draws its role and its latest sequence numbers."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce_logs, item, latest_writes, own_row, reference

pbft = reference("pbft")
SHOWN = 4  # blocks in a row


class DrawnReplica(pbft.Replica):
    def __init__(self, node):
        super().__init__(node)
        self.history: dict[int, str] = {}  # the digest that was executed, by number
        self.active_view = 0  # the latest that has begun here
        announce_logs(node, "timed out", "requests view", "is stable")
        picture = Picture(node, "levels:each replica's sequence numbers")
        after_each_event(node, lambda: picture.draw(self.items()))

    def execute(self):
        before, decided = self.executed, dict(self.decided)
        super().execute()
        self.history.update({number: decided[number] for number in decided if before < number <= self.executed})
        self.history = dict(latest_writes(sorted(self.history.items(), reverse=True), SHOWN,
                                          lambda entry: self.describe(entry[1]) == "read"))

    def carry_over(self, changes):
        self.active_view = self.view
        super().carry_over(changes)

    def describe(self, digest: str) -> str:
        if digest not in self.requests:
            return "no-op" if digest == pbft.NOTHING else "unknown request"
        body = self.requests[digest]["body"]
        return f"{body['type']} {body.get('amount', '')}".strip()

    def block(self, number: int, digest: str, **keys) -> Item:
        return item(self.block_name(number), f"{self.describe(digest)} as #{number}", row=self.me, index=number, **keys)

    def block_name(self, number: int) -> str:
        return f"{self.me}/{number}"

    def progress(self, number: int, digest: str) -> str:
        if number in self.decided:
            return f"waits for #{self.executed + 1}" if number > self.executed + 1 else "committed"
        phase = "commit" if ("commit", self.active_view, number) in self.said else "prepare"
        votes = len(self.votes.get((phase, self.active_view, number, digest), {}))
        return f"{phase}: {votes} vote{'' if votes == 1 else 's'}, needs {self.quorum}"

    def blocks(self) -> Iterator[Item]:
        for number, digest in sorted(self.history.items()):
            yield self.block(number, digest, detail="executed", colour="tan" if digest == pbft.NOTHING else "green")
        ordered = {number: digest for (view, number), digest in sorted(self.orders.items())
                   if view == self.active_view and number > self.executed}
        for number, digest in ordered.items():
            yield self.block(number, digest, detail=self.progress(number, digest), colour="orange")
        for digest in self.waiting:
            if digest not in ordered.values():
                yield item(f"{self.me}/{digest}", self.describe(digest), detail="has no number", mark="faint",
                           row=self.me, order=2 ** 31)

    def items(self) -> Iterator[Item]:
        role = "primary" if self.active and self.primary(self.view) == self.me else "backup"
        view = f"view {self.view}" if self.active else f"wants view {self.view}"
        yield own_row(self.node, f"{self.me} {role}" if self.active else self.me, detail=f"{view}, sum {self.sum}")
        newest_first = reversed(list(self.blocks()))
        yield from latest_writes(newest_first, SHOWN, lambda block: block.text["label"].startswith("read"))


if __name__ == "__main__":
    pbft.main(DrawnReplica)
