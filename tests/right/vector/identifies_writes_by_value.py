# part: use
"""A received value that the replica already holds is ignored, whatever its vector. This relies on the contract's
promise that no value is written twice."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class ByValue(vector.Vector):
    def take(self, value, time):
        if all(value != held for held, _ in self.versions):
            super().take(value, time)


vector.main(ByValue)
