"""The node of puzzle-commit: a participant that has voted yes aborts by itself if no decision arrives."""
import importlib

demo = importlib.import_module("two-phase-commit")
PATIENCE_MS = 1000


class Impatient(demo.DrawnBank):
    def wait_for_decision(self, number: int) -> None:
        self.node.timer(f"patience {number}", PATIENCE_MS, lambda: self.give_up(number))

    def in_doubt(self) -> list[int]:
        """The locks of the final read would hide the transfer's outcome."""
        return [number for number, changes in self.promised.items() if any(changes.values())]

    def give_up(self, number: int) -> None:
        if number in self.promised:
            self.node.log("no decision has arrived: aborts by itself")
            self.decide({"src": demo.tpc.COORDINATOR, "body": {"number": number, "commit": False}})


demo.tpc.main(Impatient)
