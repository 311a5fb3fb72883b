# test: recover-all  restarted nodes wait for each other forever
# next: abort if all of them have restarted
# rule: 19, 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def is_total_failure(self, txn, known):
        return False


bank.main(participant=Wrong)
