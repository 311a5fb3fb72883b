# test: wal-torn  records have no checksum, so a prefix of one looks valid
# next: accept a torn record
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def encode(self, key, value):
        return (f"{key}\n" if value is None else f"{key} {value}\n").encode()

    def decode(self, line):
        key, _, value = line.decode().rstrip("\n").partition(" ")
        return (int(key), value or None) if key.isdigit() else None


lsm.main(Wrong)
