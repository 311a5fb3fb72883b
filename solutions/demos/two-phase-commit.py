"""The node of the blocked-commit demo: the reference solution, which also draws its part in the latest transfer."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce_logs, before_each_reply, item, reference

tpc = reference("two-phase-commit")
COLOURS = {"committed": "green", "aborted": "purple"}


class DrawnBank(tpc.Bank):
    def __init__(self, node):
        super().__init__(node)
        self.state = "idle"  # in the latest transfer
        self.shown = 0       # its number; a participant that has missed a transfer still shows the one before
        self.latest = None   # the coordinator's latest Transaction
        self.presumed: list[str] = []  # the participants that asked about a transaction without a record
        self.prepared_ms: dict[int, int] = {}  # by transaction
        self.newest = 0      # the highest transaction number that this participant has seen
        self.remark = None   # a label and a detail about this participant's latest request, until it votes again
        self.changes: dict[str, int] = {}  # of the latest transfer
        before_each_reply(node, self.note_reply)
        announce_logs(node, "no vote from", "decided to", "recovered")
        picture = Picture(node, "graph:two-phase commit")
        after_each_event(node, lambda: picture.draw(self.items()))

    def begin(self, request, changes):
        """Participants ask only n1 for an outcome, so no other node may coordinate."""
        if self.node.node_id == tpc.COORDINATOR:
            super().begin(request, changes)
        else:
            self.node.reply_error(request, 10, "only n1 coordinates")

    def wake_coordinator(self):
        super().wake_coordinator()
        self.latest = self.active.get(self.node.load("drawn"))

    def show(self, number, changes, text):
        super().show(number, changes, text)
        if any(changes.values()) and text == "voting":
            self.latest, self.presumed = self.active[number], []
            self.node.save("drawn", number)
        missed_prepare = text == "aborted" and number > self.newest
        if any(changes.values()) or missed_prepare:
            self.state, self.changes, self.shown = text, changes, number
        self.newest = max(self.newest, number)

    def promise(self, number, changes):
        self.prepared_ms[number] = self.node.now()
        self.remark = None
        super().promise(number, changes)

    def note_reply(self, msg, body):
        if body["type"] == "balance_ok":
            self.remark = "a read", f"returns {body['balance']}"

    def decide(self, msg):
        number = msg["body"]["number"]
        if msg["body"]["commit"] and number == self.newest and number not in self.promised:
            self.remark = "commit again", "no effect"
        super().decide(msg)

    def ask(self, msg):
        if msg["body"]["number"] not in self.active:
            self.presumed.append(msg["src"])
        super().ask(msg)

    def txn_suffix(self) -> str:
        return f" (txn {self.shown // tpc.LIFE}-{self.shown % tpc.LIFE})" if self.shown else ""

    def coordinator(self) -> Item:
        t, detail, arrows = self.latest, "no record on disk", []
        if t and t.commit is not None:
            yes = sum(vote["yes"] for vote in t.votes.values())
            detail = "commit record on disk" if t.commit else f"aborted: got {yes} of {len(t.parts)} yes votes"
            arrows = [{"at": name, "label": "commit" if t.commit else "abort", "network": name not in t.confirmed}
                      for name in t.parts]
        elif t:
            detail = f"got {len(t.votes)} of {len(t.parts)} votes"
        arrows += [{"at": name, "label": "abort"} for name in self.presumed]
        return item(tpc.COORDINATOR, f"n1 coordinator{self.txn_suffix()}", detail=detail, to=arrows, layer=0)

    def in_doubt(self) -> list[int]:
        return list(self.promised)

    def participant(self) -> Item:
        """While it is in doubt about any transaction, it shows the oldest of those, and no other's outcome."""
        me, account = self.node.node_id, min(self.changes.keys() & self.accounts.keys() or self.accounts)
        if not self.in_doubt():
            return item(me, f"{me} {self.state}{self.txn_suffix()}", colour=COLOURS.get(self.state), layer=1,
                        heading="participants", detail=f"account {account}: {self.accounts[account][0]}")
        number = min(self.in_doubt())
        account = min(self.promised[number])
        has_asked = self.node.now() - self.prepared_ms.get(number, 0) >= tpc.ASK_MS
        return item(me, f"{me} {'BLOCKED' if has_asked else 'prepared'}", colour="orange", layer=1,
                    heading="participants", mark="focus" if has_asked else None,
                    detail="voted yes, holds lock" if has_asked else f"account {account} locked",
                    to=[{"at": tpc.COORDINATOR, "label": "outcome?" if has_asked else "voted yes", "network": True}])

    def items(self) -> Iterator[Item]:
        me = self.node.node_id
        yield self.coordinator() if me == tpc.COORDINATOR else self.participant()
        if self.asked:
            yield item(f"{me}/read", "a read", layer=2, to=[{"at": me, "label": "waits"}])
        elif self.remark:
            yield item(f"{me}/remark", self.remark[0], detail=self.remark[1], layer=2, links=me)


if __name__ == "__main__":
    tpc.main(DrawnBank)
