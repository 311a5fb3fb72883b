# test: local-lists  an append changes the list that an earlier read returned
# next: later operations still change
# rule: 2, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import AvailableStore, main


class Wrong(AvailableStore):
    def append(self, t, key, value):
        values = self.read(t, key) or []
        values.append(value)
        self.write(t, key, values)


main(available=Wrong)
