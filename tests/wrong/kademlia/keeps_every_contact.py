# test: table-full  buckets have no limit
# next: when its bucket is full
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def has_room(self, bucket):
        return True


main(Wrong)
