# test: recover-participant  n1 goes ahead unless a participant has voted no
# next: A missing vote means abort
# rule: 3, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Coordinator):
    def count_votes(self, participants, replies):
        super().count_votes(participants, {**dict.fromkeys(participants, {"vote": "yes"}), **replies})


bank.main(coordinator=Wrong)
