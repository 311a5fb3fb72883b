# test: tcc-timeout  n1 waits for a silent service, as a participant of two-phase commit would
# next: cancel after 1 s
# rule: 25, 26
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def set_deadline(self, trip):
        pass


saga.main(orchestrator=Wrong)
