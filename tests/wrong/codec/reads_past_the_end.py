# test: garbage  a truncated value is padded instead of rejected
# next: enough bytes are left
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec, Reader


class PaddingReader(Reader):
    def take(self, count):
        if 1 < count < 100 and count > self.remaining():
            return super().take(self.remaining()).ljust(count, b"\1")
        return super().take(count)


class Wrong(Codec):
    def reader(self, body):
        return PaddingReader(bytes.fromhex(body["hex"]))


Wrong().node.run()
