# test: recover-participant  n1 refuses every transfer with a participant that once missed a vote
# next: does n1 work with it again
# rule: 16, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    dead = set()

    def count_votes(self, participants, replies):
        self.dead |= set(participants) - set(replies)
        super().count_votes(participants, {name: reply for name, reply in replies.items() if name not in self.dead})


bank.main(coordinator=Wrong)
