# test: garbage  set_email appends to the bytes without reading them
# next: does it apply to this request
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def on_set_email(self, body):
        if self.version == 1:
            return super().on_set_email(body)
        email = body["email"].encode()
        return {"hex": (self.reader(body).data + b"\x82\x01" + self.varint(len(email)) + email).hex()}


Wrong().node.run()
