# test: storm  recovery truncates the log but does not sync it
# next: always sync the log
# rule: 5
import os
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def replay_log(self):
        self.memtable, length = self.read_records("log")
        os.ftruncate(self.log, length)


lsm.main(Wrong)
