# test: store-get  a value is cut to 32 bits
# next: more than 32 bits
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/kademlia/python"))
from kademlia import Kademlia, main


class Wrong(Kademlia):
    def reply_value(self, msg, value):
        super().reply_value(msg, value and (value + 2**31) % 2**32 - 2**31)


main(Wrong)
