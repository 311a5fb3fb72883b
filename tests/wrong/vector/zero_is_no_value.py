# test: storm  ignores the value 0 from another replica
# next: did both replicas receive the same writes
# rule: 13, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def take(self, value, time):
        if value:
            super().take(value, time)


vector.main(Wrong)
