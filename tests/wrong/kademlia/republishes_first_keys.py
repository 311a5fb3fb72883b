# test: churn-join  a round republishes only the first 32 keys
# next: limit on one round
# rule: 22, 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def republish(self):
        self.received.update(list(self.values)[32:])
        super().republish()


main(Wrong)
