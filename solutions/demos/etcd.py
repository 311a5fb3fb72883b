"""The node of the etcd-failover demo: the reference solution, which draws its roles and n1's lease over time."""
from drawing import Timeline, after_each_event, announce_logs, item, reference

etcd = reference("etcd")
SHOWN_MS = 4500  # the axis covers at least this, so that it is seldom rescaled
VISIBLE_MS, KEPT = 15000, 30
OVERDUE_MS = 250  # until then, a keep-alive without an acknowledgement is only in flight


class DrawnWorker(etcd.Worker):
    def __init__(self, node):
        self.periods = []       # of each role: its start, its name and the token
        self.keep_alives = {}   # when it was sent -> whether etcd acknowledged it
        self.renewed_at = None  # the last renewal of a lease under which this node led
        self.lease_began = self.stepped_down = 0
        super().__init__(node)
        announce_logs(node, "expired", "role: leader", "role: no lease")
        picture = Timeline(node, "axis:leader election on etcd")
        after_each_event(node, lambda: picture.draw([*self.role_items(), *self.lease_items()]))

    def keep_alive(self):
        if self.token:
            self.keep_alives[self.node.now()] = False
        super().keep_alive()

    def renewed(self, sent):
        if sent in self.keep_alives:
            self.keep_alives[sent] = True
        super().renewed(sent)

    def show_role(self):
        super().show_role()
        if self.leads():
            self.renewed_at = self.lease_end + etcd.MARGIN_MS - 1000 * etcd.TTL_S
        if not self.periods or self.periods[-1][1] != self.shown:
            if self.shown == "leader":
                self.lease_began = self.node.now()
            elif self.periods and self.periods[-1][1] == "leader":
                self.stepped_down = self.node.now()
            self.periods.append((self.node.now(), self.shown, self.token))

    def role_items(self):
        me = self.node.node_id
        row = {"row": me, "rank": 2 + self.node.node_ids.index(me), "now": True, "min": 0, "max": SHOWN_MS,
               "last": VISIBLE_MS}
        yield item(f"{me} row", empty=True, **row)
        ends = [start for start, _, _ in self.periods[1:]] + [None]
        first = min((start for start, role, _ in self.periods if role == "leader"), default=None)
        for (start, role, token), end in zip(self.periods, ends):
            span = {"from_": start, "to": end, "open": end is None, **row}
            if role == "leader":
                yield item(f"{me}-leads" if start == first else f"{me}-{start}",
                           f"leader, token {token}", tone=me, **span)
            elif self.renewed_at is not None and start > self.renewed_at:
                yield item(f"{me}-{start}", "stepped down" if role == "no lease" else role, mark="faint", **span)

    def lease_items(self):
        if self.renewed_at is None or self.node.node_id != self.node.node_ids[0]:
            return
        me, expiry = self.node.node_id, self.renewed_at + 1000 * etcd.TTL_S
        row = {"row": "keep-alives", "rank": 0}
        yield item("keep-alives", empty=True, **row)
        for sent, acknowledged in list(self.keep_alives.items())[-KEPT:]:
            if acknowledged:
                label = "ack" if sent == self.renewed_at else ""
                yield item(f"keep-alive-{sent}", label, tone=me, from_=sent, **row)
            else:
                is_in_flight = self.node.now() - sent <= OVERDUE_MS
                yield item(f"keep-alive-{sent}", "", mark="gone", from_=sent, empty=is_in_flight or None, **row)
        yield item("lease", f"lease of {me}: last ack + {etcd.TTL_S} s", tone="lease", row="lease", rank=1,
                   from_=self.lease_began, to=expiry, durable=True)
        if not self.leads() and self.stepped_down <= expiry:
            yield item("deadline", f"{me} steps down before its lease expires", from_=expiry - etcd.MARGIN_MS)


etcd.main(DrawnWorker)
