# test: garbage  an empty writer schema is taken for a missing one
# next: which check is missing
# rule: 21, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def writer_schema(self, body):
        return super().writer_schema(body if body.get("writer") else {})


Wrong().node.run()
