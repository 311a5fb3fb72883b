"""The node of the lost-update demo: the reference solution, which also draws the history of the account in key 1."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce_logs, item, reference

txn = reference("txn")
ACCOUNT, SHOWN = 1, 2


def name_of(timestamp: tuple[int, str]) -> str:
    return "{}@{}".format(*timestamp)


class DrawnStore(txn.AvailableStore):
    def __init__(self, node, isolation):
        super().__init__(node, isolation)
        announce_logs(node, "replaces", "loses to")
        self.history = []  # of the commits made here: timestamp and value, and the same of the version that it read
        picture = Picture(node, "graph:versions of the balance in key 1")
        after_each_event(node, lambda: picture.draw(self.items()))

    def commit(self, t):
        before = self.timestamps.get(ACCOUNT), self.values.get(ACCOUNT)
        first_use = next((function for function, key, _ in t.results if key == ACCOUNT), None)
        super().commit(t)
        self.node.log(f"committed locally at time {self.clock}, without asking another node")
        if self.timestamps.get(ACCOUNT) != before[0]:
            read = before if first_use == "r" else (None, None)  # a blind write depends on no version
            self.history.append((self.timestamps[ACCOUNT], self.values[ACCOUNT], *read))

    def wins(self, timestamp, key):
        wins = super().wins(timestamp, key)
        if key in self.timestamps and timestamp[1] != self.node.node_id and timestamp != self.timestamps[key]:
            outcome = "replaces" if wins else "loses to"
            self.node.log(f"key {key}: version {name_of(timestamp)} {outcome} {name_of(self.timestamps[key])}")
        return wins

    def version(self, timestamp, value, parent, old) -> Item:
        if not parent or type(value) is not int or type(old) is not int:
            return item(name_of(timestamp), f"balance {value}", tone=str(value), layer=0)
        current = self.timestamps[ACCOUNT]
        lost = current != timestamp and current[0] == timestamp[0]  # with an equal clock, it cannot have read this one
        change = f"{old} {'-' if value < old else '+'} {abs(value - old)} = {value}"
        return item(name_of(timestamp), change, tone=str(value), layer=1, heading="deposits",
                    detail="committed, then LOST" if lost else f"committed, time {name_of(timestamp)}",
                    mark="gone" if lost else None, from_=[{"at": name_of(parent), "label": f"read {old}"}])

    def items(self) -> Iterator[Item]:
        for commit in self.history[-SHOWN:]:
            yield self.version(*commit)
        me, value = self.node.node_id, self.values.get(ACCOUNT)
        yield item(me, f"{me} has {'nothing' if value is None else value}", tone=str(value), layer=2,
                   heading="replicas", from_=[name_of(self.timestamps[ACCOUNT])] if value else None)


txn.main(DrawnStore)
