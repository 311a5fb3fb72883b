# test: evolve-unknown  only the first 32 unknown fields are kept
# next: with every occurrence
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def proto_decode(self, reader):
        self.unknown = 0
        return super().proto_decode(reader)

    def merge(self, account, number, wire_type, value):
        if super().merge(account, number, wire_type, value):
            return True
        self.unknown += 1
        return self.unknown > 32


Wrong().node.run()
