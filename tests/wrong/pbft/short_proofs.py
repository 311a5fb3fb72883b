# test: view-invented  f + 1 signatures are a proof for it
# next: require 2f + 1 valid ones
# rule: 25
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_proven(self, type, proof):
        self.quorum = self.faulty + 1
        enough = super().is_proven(type, proof)
        self.quorum = 2 * self.faulty + 1
        return enough


main(Wrong)
