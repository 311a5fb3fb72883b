# test: evolve-unknown  deposit appends its fields, but leaves out a balance of 0
# next: is the old balance still in the bytes
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
import codec


class Wrong(codec.Codec):
    def on_deposit(self, body):
        balance = self.proto_decode(self.reader(body))[0]["balance"] + body["amount"]
        update = {"id": 0, "name": "", "balance": balance, "changes": [body["amount"]]}
        return {"hex": body["hex"] + self.proto_encode(update).hex()}


Wrong().node.run()
