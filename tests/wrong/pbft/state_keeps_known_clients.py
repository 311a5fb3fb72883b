# test: storm  a transferred state does not update the clients that the replica already knows
# next: -
# rule: 30 then 9, 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
import pbft


class Wrong(pbft.Replica):
    def state(self, name, body):
        self.known = dict(self.last)
        super().state(name, body)
        self.known = {}

    def set_aside_superseded(self):
        self.last.update(getattr(self, "known", {}))
        self.known = {}
        super().set_aside_superseded()


pbft.main(Wrong)
