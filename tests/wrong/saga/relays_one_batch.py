# test: outbox-crash  the relay resends only the 20 oldest requests
# next: crowd this one out of a batch
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def relay(self):
        self.relay_is_set = False
        self.send(list(self.outbox.values())[:20])


saga.main(orchestrator=Wrong)
