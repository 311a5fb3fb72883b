# test: outbox-crash  the outbox and the trips are in two files
# next: saved in one write
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Orchestrator):
    def load(self):
        return {name: self.node.load(name) or {} for name in ("outbox", "trips")}

    def save(self):
        self.node.save("outbox", self.outbox)
        self.node.save("trips", self.trips)


saga.main(orchestrator=Wrong)
