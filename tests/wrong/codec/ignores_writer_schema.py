# test: avro-resolve  all bytes are read with the reader's schema
# next: writer's schema
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def writer_schema(self, body):
        return super().writer_schema({})


Wrong().node.run()
