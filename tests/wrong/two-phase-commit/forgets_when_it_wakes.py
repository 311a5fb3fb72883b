# test: coordinator-back  n1 reads its commits and clears the file, to begin anew
# next: recovered unchanged
# rule: 14, 19
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def wake_coordinator(self):
        super().wake_coordinator()
        self.node.save("committed", {})


main(Wrong)
