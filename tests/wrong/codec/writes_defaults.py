# test: avro-size  empty fields are written too
# next: leave out fields with default values
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def len_field(self, number, payload):
        return self.varint(number << 3 | 2) + self.varint(len(payload)) + payload


Wrong().node.run()
