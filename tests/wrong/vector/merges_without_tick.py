# test: count-one  a receipt takes in what the sender knew, and is not counted itself
# next: then increment its own
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def receive(self, time):
        return self.set_clock(self.merge(self.time, time))


vector.main(Wrong)
