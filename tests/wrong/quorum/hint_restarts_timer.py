# test: handoff-down  each new hint restarts the handoff timer
# next: restart the handoff timer
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import HINT_MS, Quorum, main  # noqa: E402


class Wrong(Quorum):
    def schedule_handoff(self):
        self.node.timer("hints", HINT_MS, self.give_back)


main(Wrong)
