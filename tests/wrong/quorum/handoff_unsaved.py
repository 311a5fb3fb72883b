# test: handoff-alone  a replica acknowledges a handoff without saving it
# next: had it saved the write
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    is_handoff = False

    def on_states(self, msg):
        self.is_handoff = msg["src"] in self.standins
        super().on_states(msg)
        self.is_handoff = False

    def save(self):
        if not self.is_handoff:
            super().save()


main(Wrong)
