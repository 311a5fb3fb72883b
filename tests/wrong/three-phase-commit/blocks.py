# test: terminate-abort  participants wait for n1, as in two-phase commit
# next: run the termination protocol
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def watch_coordinator(self, txn):
        pass


bank.main(participant=Wrong)
