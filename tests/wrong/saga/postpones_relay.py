# test: outbox-outage  every new request restarts the relay's timer, so nothing is resent under load
# next: postponing the timer
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def send(self, messages):
        self.relay_is_set = False
        super().send(messages)


saga.main(orchestrator=Wrong)
