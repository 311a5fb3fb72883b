# test: recover-participant  a restarted participant asks only the coordinator
# next: asking all other nodes
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def ask_outcome(self, txn):
        self.collect_states(txn, [bank.COORDINATOR], self.resolve)


bank.main(participant=Wrong)
