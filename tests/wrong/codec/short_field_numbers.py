# test: evolve-unknown  a field number is cut to 16 bits
# next: -
# rule: 10, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def merge(self, account, number, wire_type, value):
        return super().merge(account, number % 2**16, wire_type, value)


Wrong().node.run()
