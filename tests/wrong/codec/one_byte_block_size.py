# test: avro-record  the size of a block is taken for one byte
# next: the size that follows a negative count
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def read_block_count(self, reader):
        count = self.read_signed(reader)
        if count < 0:
            reader.take(1)
        return abs(count)


Wrong().node.run()
