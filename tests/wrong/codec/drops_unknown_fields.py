# test: evolve-unknown  an update drops the fields that it does not know
# next: write unknown fields back
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def write_back(self, account, unknown):
        return super().write_back(account, b"")


Wrong().node.run()
