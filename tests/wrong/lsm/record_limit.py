# test: wal-replay  a record above 2,048 bytes is taken as torn
# next: Can a record be that long
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def decode(self, line):
        return super().decode(line) if len(line) <= 2048 else None


lsm.main(Wrong)
