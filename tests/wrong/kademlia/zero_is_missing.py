# test: store-get  get takes the value 0 for no value
# next: 0 is a value
# rule: 17, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def reply_value(self, msg, value):
        super().reply_value(msg, value or None)


main(Wrong)
