# test: chain-broken  a request that is in two blocks is added twice
# next: skip a request that it has executed
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff


class Wrong(hotstuff.Replica):
    requests = {}

    def execute(self):
        self.requests.update(self.ledger.waiting)
        while self.to_execute and self.to_execute[0] in self.requests:
            value = self.to_execute.pop(0)
            self.ledger.waiting[value] = self.requests[value]
            self.ledger.execute(value)


hotstuff.main(Wrong)
