# test: local-registers  a stored 0 reads as null
# next: take 0 for a missing value
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def read(self, t, key):
        return super().read(t, key) or None


main(available=Wrong)
