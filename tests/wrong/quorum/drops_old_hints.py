# test: handoff-down  a fallback node gives up after ten attempts
# next: hinted handoff
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class Wrong(Quorum):
    def on_hint(self, msg):
        self.attempts = 0
        super().on_hint(msg)

    def give_back(self):
        self.attempts = getattr(self, "attempts", 0) + 1
        if self.attempts <= 10:
            super().give_back()


main(Wrong)
