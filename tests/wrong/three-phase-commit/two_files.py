# test: recover-participant  the balances are saved in a file of their own
# next: act on the same decision
# rule: 19, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def __init__(self, node):
        super().__init__(node)
        self.balances = node.load("balances") or self.balances

    def save(self):
        self.node.save("balances", self.balances)
        super().save()


bank.main(participant=Wrong)
