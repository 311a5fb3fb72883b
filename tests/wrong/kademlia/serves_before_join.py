# test: storm  a restarted node serves other nodes as ID 0
# next: before it has an ID
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def __init__(self):
        super().__init__()
        self.id = 0


main(Wrong)
