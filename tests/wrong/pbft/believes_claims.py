# test: view-invented  it does not look at the signatures in a view_change
# next: verify the certificate in `stable`
# rule: 25
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_proven(self, type, proof):
        return True


main(Wrong)
