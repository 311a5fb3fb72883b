# test: wal-replay  a line break in a value ends its record
# next: file format
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def encode(self, key, value):
        return super().encode(key, value).replace(b"\\n", b"\n")


lsm.main(Wrong)
