# test: evolve-rolling  set_email appends the field, but leaves out an empty address
# next: is the old address still in the bytes
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
import codec


class Wrong(codec.Codec):
    def on_set_email(self, body):
        if self.version == 1:
            return super().on_set_email(body)
        return {"hex": body["hex"] + self.string_field(codec.EMAIL, body["email"]).hex()}


Wrong().node.run()
