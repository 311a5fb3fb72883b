# test: handoff-alone  one replica's acknowledgement also deletes the hints for the others
# next: hinted handoff
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def on_init(self, msg):
        self.owed = set()
        super().on_init(msg)

    def save(self):
        if any(not self.hints.get(name) for name in self.owed):
            self.hints = {name: {} for name in self.hints}
        self.owed = {name for name, states in self.hints.items() if states}
        super().save()


main(Wrong)
