# test: avro-record  the size after a negative count is read as an item
# next: follows a negative count
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def read_block_count(self, reader):
        return abs(self.read_signed(reader))


Wrong().node.run()
