# test: precommit-one  n1 commits right after the votes
# next: send precommit, and wait
# rule: 3, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    def precommit(self, participants):
        self.decide(participants, {"type": "transfer_ok"})


bank.main(coordinator=Wrong)
