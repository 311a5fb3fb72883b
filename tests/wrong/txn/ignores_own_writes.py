# test: local-registers  a read bypasses the write buffer
# next: does a read look there first
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def read(self, t, key):
        return self.values.get(key)


main(available=Wrong)
