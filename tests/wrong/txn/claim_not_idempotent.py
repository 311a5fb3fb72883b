# test: serializable-network  G1a: a retried cas fails on its own entry, and reports a conflict
# next: If its outcome was unknown
# rule: 19, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/txn/python"))
from txn import LogStore, main


class Wrong(LogStore):
    def claim_request(self, entry):
        return dict(super().claim_request(entry), **{"from": None})


main(coordinated=Wrong)
