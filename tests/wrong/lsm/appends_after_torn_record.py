# test: wal-torn  recovery leaves the torn record in the log
# next: cut off a torn record
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def replay_log(self):
        self.memtable, _ = self.read_records("log")


lsm.main(Wrong)
