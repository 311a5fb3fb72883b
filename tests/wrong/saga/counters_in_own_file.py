# test: service-restart  a service saves its counters, and then its records in another file
# next: in one write
# rule: 6, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    def stock(self):
        return self.node.load("stock") or super().stock()

    def record(self, trip, state, units=0):
        stock, old = self.stock(), self.records.get(str(trip), {"state": "", "units": 0})
        for change, counter in ((-old["units"], old["state"]), (units, state)):
            if counter in stock:
                stock[counter] += change
                stock["free"] -= change
        self.node.save("stock", stock)
        super().record(trip, state, units)


saga.main(service=Wrong)
