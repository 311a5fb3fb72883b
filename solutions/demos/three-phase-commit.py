"""The node of the three-phase-split demo: the reference solution, which also draws each node's way through the three
phases of its latest transfer."""
from collections.abc import Iterator

from drawing import Item, Picture, after_each_event, announce_logs, item, reference

tpc = reference("three-phase-commit")


class Phases:
    """A node's row, with a block for each phase that it has reached."""

    def __init__(self, node, role: str) -> None:
        self.node = node
        self.place = {"row": f"{node.node_id} {role}", "rank": node.node_ids.index(node.node_id)}
        self.blocks: dict[int, Item] = {}
        self.txn = ""  # a node that has missed a transfer still shows the one before
        picture = Picture(node, "levels:vote, precommit, decide")
        after_each_event(node, lambda: picture.draw(self.items()))

    def enter(self, phase: int, label: str, detail: str, **keys) -> None:
        if phase == 1:
            self.blocks = {}
        self.blocks[phase] = item(f"{self.node.node_id}/{phase}", label, detail=detail, size=1, column=phase - 1,
                                  order=phase, **self.place, **keys)

    def decide(self, commit: bool, detail: str) -> None:
        self.enter(3, "COMMITTED" if commit else "ABORTED", detail, colour="green", mark=None if commit else "gone")

    def items(self) -> Iterator[Item]:
        yield item(self.node.node_id, empty=True, size=3, detail=self.txn and f"transfer {self.txn}", **self.place)
        yield from self.blocks.values()


class DrawnCoordinator(tpc.Coordinator):
    def __init__(self, node):
        self.phases = Phases(node, "coordinator")
        super().__init__(node)

    def prepare(self, transfer):
        self.phases.enter(1, "asks for votes", f"transfer of {transfer['amount']}")
        super().prepare(transfer)
        self.phases.txn = self.txn

    def precommit(self, participants):
        self.phases.enter(2, "precommitted", "all voted yes", colour="orange")
        super().precommit(participants)

    def decide(self, participants, reply):
        self.phases.decide(reply["type"] == "transfer_ok", "its own decision")
        super().decide(participants, reply)


class DrawnParticipant(tpc.Participant):
    def __init__(self, node):
        self.phases = Phases(node, "participant")
        super().__init__(node)
        announce_logs(node, "without the coordinator")

    def claim_row(self, txn: str) -> bool:
        """A transaction keeps the row until it is decided, so that the row never mixes two."""
        if txn != self.phases.txn and self.phases.txn not in self.prepared:
            self.phases.txn, self.phases.blocks = txn, {}
        return txn == self.phases.txn

    def recover(self, txn):
        if self.claim_row(txn):
            self.phases.enter(1, "recovering", "voted yes")
        super().recover(txn)

    def on_precommit(self, msg):
        if self.is_operational(msg["body"]["txn"]) and self.claim_row(msg["body"]["txn"]):
            self.phases.enter(2, "precommitted", f"told by {msg['src']}", colour="orange")
        super().on_precommit(msg)

    def watch_coordinator(self, txn):
        if self.states[txn] == tpc.UNCERTAIN and self.claim_row(txn):
            self.phases.enter(1, "uncertain", "voted yes")
        super().watch_coordinator(txn)

    def terminate(self, txn, states):
        if self.states[txn] == tpc.UNCERTAIN and not states and self.claim_row(txn):
            self.phases.enter(2, "no precommit", "timeout", mark="faint")
        super().terminate(txn, states)

    def finish(self, txn, commit):
        if txn in self.prepared and self.claim_row(txn):
            change = sum(self.prepared[txn]["changes"].values())
            verb = ("pays" if commit else "does not pay") if change < 0 else ("receives" if commit else "never gets")
            self.phases.decide(commit, f"{verb} {abs(change)}")
        elif txn not in self.outcomes and self.claim_row(txn):
            self.phases.decide(commit, "did not vote yes")
        super().finish(txn, commit)


tpc.main(DrawnCoordinator, DrawnParticipant)
