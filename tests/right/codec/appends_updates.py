"""Never rewrites a record: an update appends fields, and the last value wins. Writes fields in reverse, and hex in
upper case."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Appending(Codec):
    def proto_encode(self, account):
        empty = {"id": 0, "name": "", "balance": 0, "changes": []}
        return b"".join(Codec.proto_encode(self, {**empty, name: account[name]}) for name in reversed(empty))

    def on_deposit(self, body):
        balance = self.proto_decode(self.reader(body))[0]["balance"] + body["amount"]
        update = b"\x20" + self.write_signed(body["amount"]) + b"\x18" + self.write_signed(balance)
        return {"hex": (body["hex"] + update.hex()).upper()}

    def on_set_email(self, body):
        if self.version == 1:
            return super().on_set_email(body)
        email = body["email"].encode()
        return {"hex": body["hex"] + (b"\x82\x01" + self.varint(len(email)) + email).hex()}


Appending().node.run()
