# test: coordinator-back  the new epoch is saved only with the first commit
# next: save its new epoch at startup
# rule: 19, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import LIFE, Bank, main


class Wrong(Bank):
    def wake_coordinator(self):
        life = self.node.load("life") or 0
        super().wake_coordinator()
        self.node.save("life", life)

    def write_commits(self):
        self.node.save("life", self.number // LIFE)
        super().write_commits()


main(Wrong)
