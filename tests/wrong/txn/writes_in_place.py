# test: committed-abort  G1a: writes reach the store before the commit
# next: before it aborted
# rule: 12, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def write(self, t, key, value):
        self.values[key] = t.writes[key] = value


main(available=Wrong)
