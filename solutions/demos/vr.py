"""The node of the vr-view-change demo: the reference solution, which also draws its log, and the choice between the
logs of a view change."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce_logs, backwards, item, latest, latest_writes, reference

vr = reference("vr")
COLUMNS, ROWS, SHOWN = 4, 5, 5


class DrawnReplica(vr.Replica):
    def __init__(self, node):
        super().__init__(node)
        announce_logs(node, "took over", "recovering")
        self.offered = None  # the last normal view and the log of this replica's latest do_view_change
        self.choice = None   # why this primary chose the log of its view, if the offers were from different views
        picture = Picture(node, "levels:each replica's latest log entries")
        after_each_event(node, lambda: picture.draw([*self.log_items(), *self.lost_offer_items()]))

    def offer_log(self):
        self.offered = (self.last_normal, list(self.log))
        super().offer_log()

    def start_view(self, offers):
        best, oldest = self.most_recent(offers), min(offer["last_normal"] for offer in offers)
        winner = next(name for name, offer in self.offers.items() if offer is best)
        self.choice = None
        if oldest < best["last_normal"]:
            self.choice = (f"{winner}'s log WINS", f"view {best['last_normal']} is later than view {oldest}")
        super().start_view(offers)

    def rank(self) -> int:
        return self.node.node_ids.index(self.node.node_id)

    def entry(self, row: str, op: int, entry: vr.Json, **keys) -> Item:
        value = f"cas to {entry['to']}" if "to" in entry else str(entry.get("value", "read"))
        return item(f"{row}/{op}", value, row=row, index=op, size=1, tone=value, **keys)

    def log_items(self) -> Iterator[Item]:
        me = self.node.node_id
        role = "primary" if self.is_primary() else "backup" if self.status == vr.NORMAL else self.status
        yield item(me, f"{me} {role}", row=me, empty=True, rank=self.rank(), size=COLUMNS, rows=ROWS,
                   detail=None if self.status == vr.RECOVERING else f"view {self.view}")
        for op, entry in latest_writes(backwards(self.log, 1), SHOWN, lambda each: each[1].get("type") == "read"):
            yield self.entry(me, op, entry, detail="committed" if op <= self.commit else "uncommitted")
        if self.choice and self.is_primary():
            yield item("choice", self.choice[0], row="view change", rank=len(self.node.node_ids), size=COLUMNS,
                       detail=self.choice[1], mark="focus", colour="green")

    def lost_offer_items(self) -> Iterator[Item]:
        if not self.offered or self.offered[1] == self.log[:len(self.offered[1])]:
            return
        (view, log), row = self.offered, f"{self.node.node_id}-offer"
        yield item(row, f"{self.node.node_id}'s old log", row=row, empty=True, rank=self.rank() - 0.5, mark="gone",
                   detail=f"from view {view}")
        for op, entry in latest(log, SHOWN, 1):
            kept = self.log[op - 1:op] == [entry]
            yield self.entry(row, op, entry, mark=None if kept else "gone", detail="committed" if kept else "discarded")


vr.main(DrawnReplica)
