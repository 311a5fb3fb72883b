# test: table-full  a contact that replies stays at the head
# next: must move to the tail
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def move_to_tail(self, bucket, name):
        pass


main(Wrong)
