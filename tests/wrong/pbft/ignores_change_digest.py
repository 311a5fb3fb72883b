# test: view-forged  it does not compare a view_change's digest with its prepared list, which the primary can then empty
# next: the digest matches the `prepared` list
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_true(self, body):
        return super().is_true({**body, "digest": self.digest_of_claims(body["prepared"])})


main(Wrong)
