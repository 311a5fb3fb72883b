# test: garbage  schema resolution drops a field whose type differs
# next: which check is missing
# rule: 21, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import AVRO_TYPES, Codec


class Wrong(Codec):
    def writer_schema(self, body):
        return [(name if name == "id" or AVRO_TYPES.get(name) == kind else "dropped", kind)
                for name, kind in super().writer_schema(body)]


Wrong().node.run()
