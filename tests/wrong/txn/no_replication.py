# test: uncommitted-replicas  each node keeps its writes to itself
# next: never sent a message
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def replicate(self, commit):
        pass


main(available=Wrong)
