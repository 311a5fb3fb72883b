# test: garbage  get_email takes malformed bytes for an account without an address
# next: does it apply to this request
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def on_get_email(self, body):
        try:
            return super().on_get_email(body)
        except ValueError:
            return {"email": ""}


Wrong().node.run()
