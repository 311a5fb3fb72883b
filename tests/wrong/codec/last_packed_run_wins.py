# test: proto-variants  a packed field replaces the changes before it
# next: from every occurrence
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/codec/python"))
from codec import Codec


class Wrong(Codec):
    def merge(self, account, number, wire_type, value):
        if (number, wire_type) == (4, 2):
            account["changes"] = []
        return super().merge(account, number, wire_type, value)


Wrong().node.run()
