"""The node of puzzle-citus: the coordinator presumes an abort while it is still collecting votes."""
from two_phase_commit_patient import demo


class PresumesAbort(demo.DrawnBank):
    def ask(self, msg):
        # At n1: a participant that voted yes 300 ms ago asks for the outcome.
        if not self.has_commit_record(msg["body"]["number"]):
            self.tell_to_abort(msg["src"], msg["body"]["number"])

    def has_commit_record(self, number: int) -> bool:
        return number in self.active and bool(self.active[number].commit)

    def tell_to_abort(self, participant: str, number: int) -> None:
        self.node.log(f"has no commit record, so it tells {participant} to abort")
        self.node.send(participant, {"type": "decide", "number": number, "commit": False})

    def in_doubt(self) -> list[int]:
        """The locks of the final read would hide the transfer's outcome."""
        return [number for number, changes in self.promised.items() if any(changes.values())]


demo.tpc.main(PresumesAbort)
