# test: handoff-down  a fallback node tries only once to hand off its hints
# next: hinted handoff
# rule: 13
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main  # noqa: E402


class Wrong(Quorum):
    def give_back(self):
        super().give_back()
        self.node.cancel_timer("hints")
        self.handoff_due = False


main(Wrong)
