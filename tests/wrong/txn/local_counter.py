# test: committed-partition  G1c: the clock ignores the timestamps of other nodes
# next: before a write that it has read
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def observe(self, clock):
        pass


main(available=Wrong)
