# test: count-one  takes over the vector of a message as it is, and forgets what it knew itself
# next: take the maximum of every entry
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def merge(self, a, b):
        return {**a, **b}


vector.main(Wrong)
