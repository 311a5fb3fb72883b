# test: precommit-one  n1 sends precommit and decide together
# next: wait for the replies
# rule: 4, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    def precommit(self, participants):
        for name in participants:
            self.node.send(name, {"type": "precommit", "txn": self.txn})
        self.decide(participants, {"type": "transfer_ok"})


bank.main(coordinator=Wrong)
