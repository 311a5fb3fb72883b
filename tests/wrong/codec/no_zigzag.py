# test: varint-zigzag  signed values are written in two's complement
# next: ZigZag
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def zigzag(self, value):
        return value % 2**64

    def unzigzag(self, value):
        return value - 2**64 if value >= 2**63 else value


Wrong().node.run()
