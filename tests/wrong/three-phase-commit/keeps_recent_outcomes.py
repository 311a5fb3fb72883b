# test: recover-participant  a participant remembers only its last 16 outcomes
# next: no node may forget an outcome
# rule: 17, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def save(self):
        self.outcomes = self.recent = dict(list(self.outcomes.items())[-16:])
        super().save()


bank.main(participant=Wrong)
