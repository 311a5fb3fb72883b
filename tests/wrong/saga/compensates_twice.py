# test: service-refund  every copy of a refund returns the units
# next: so that a duplicate returns nothing
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/saga/python"))
import saga


class Wrong(saga.Service):
    returned = 0

    def stock(self):
        stock = super().stock()
        return dict(stock, free=stock["free"] + self.returned, sold=stock["sold"] - self.returned)

    def undo(self, trip):
        if self.state_of(trip) == "sold":
            self.returned += self.records[str(trip)]["units"]
        else:
            super().undo(trip)


saga.main(service=Wrong)
