# test: proto-encode  a string's length counts characters
# next: count bytes
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def string_field(self, number, text):
        return self.varint(number << 3 | 2) + self.varint(len(text)) + text.encode()


Wrong().node.run()
