# test: uncommitted-replicas  the write that arrives last wins
# next: order in which they arrive
# rule: 7, 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def wins(self, timestamp, key):
        return True


main(available=Wrong)
