# test: garbage  the last varint of a packed list may run past the list's end
# next: which check is missing
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import CHANGES, LEN, Codec


class Wrong(Codec):
    def read_field(self, reader):
        start = reader.position
        if reader.varint() != CHANGES << 3 | LEN:
            reader.position = start
            return super().read_field(reader)
        length = reader.varint()
        start = reader.position
        while reader.position < start + length:
            reader.varint()
        return CHANGES, LEN, reader.data[start:reader.position]


Wrong().node.run()
