# test: terminate-backup  only the first participant can take over
# next: go on without the nodes that do not reply
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
import three_phase_commit as bank


class Wrong(bank.Participant):
    def watch_coordinator(self, txn):
        if self.prepared[txn]["participants"][0] == self.node.node_id:
            super().watch_coordinator(txn)


bank.main(participant=Wrong)
