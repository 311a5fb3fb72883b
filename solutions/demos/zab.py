"""The node of the zab-truncate demo: the reference solution, which also draws its history, and what it truncated."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce_logs, backwards, item, latest, latest_writes, reference

zab = reference("zab")
COLUMNS, ROWS, SHOWN = 2, 4, 3


class RememberingHistory(zab.History):
    before = None  # the last truncation: the epoch and the transactions before it, and the last zxid that it kept

    def adopt(self, epoch, after, txns):
        if after < self.last():
            self.before = (self.current_epoch, list(self.txns), after)
        super().adopt(epoch, after, txns)


class DrawnVoter(zab.Voter):
    def __init__(self, node, *parts):
        super().__init__(node, *parts)
        announce_logs(node, "truncated")
        self.rank = node.node_ids.index(node.node_id)
        picture = Picture(node, "levels:histories; a zxid is epoch:counter")
        after_each_event(node, lambda: picture.draw([*self.history_items(), *self.truncated_items()]))

    def txn_item(self, row: str, index: int, txn: zab.Json, state: str, **keys) -> Item:
        zxid, change = zab.label(txn["zxid"]), txn["value"]
        label = f"{change['key']} = {change['value']}" if "key" in change else "no change"
        return item(f"{row}/{zxid}", label, txn["zxid"] // zab.EPOCH, row=row,
                    index=index, size=1, detail=f"zxid {zxid}, {state}", **keys)

    def history_items(self) -> Iterator[Item]:
        me, before = self.node.node_id, self.history.before
        role = "leader" if self.leadership else "follower" if self.leader else "looking"
        yield item(me, f"{me} {role}", row=me, empty=True, rank=self.rank, size=COLUMNS, rows=ROWS,
                   detail=f"epoch {self.history.current_epoch}")
        for i, txn in latest_writes(backwards(self.history.txns), SHOWN, lambda each: "key" not in each[1]["value"]):
            replaces = before and i == self.history.length_through(before[2])
            yield self.txn_item(me, i, txn, "committed" if i < self.delivered else "proposed",
                                mark="focus" if replaces else None if i < self.delivered else "faint",
                                arrow="replaced by the leader" if replaces else None)

    def truncated_items(self) -> Iterator[Item]:
        if not self.history.before:
            return
        (epoch, txns, after), row = self.history.before, f"{self.node.node_id}-before"
        yield item(row, f"{self.node.node_id} before sync", row=row, empty=True, rank=self.rank - 0.5,
                   detail=f"epoch {epoch}")
        for i, txn in latest(txns, SHOWN):
            kept = txn["zxid"] <= after
            yield self.txn_item(row, i, txn, "committed" if kept else "TRUNCATED", mark=None if kept else "gone")


zab.main(history=RememberingHistory, voter=DrawnVoter)
