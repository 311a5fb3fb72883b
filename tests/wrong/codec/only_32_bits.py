# test: varint-plain  the encoder keeps 32 bits of a value
# next: all 64 bits
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def varint(self, value):
        return super().varint(value & 0xFFFFFFFF)


Wrong().node.run()
