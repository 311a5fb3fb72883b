# test: churn-crash  copies are never restored
# next: republish each of its keys
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def republish(self):
        pass


main(Wrong)
