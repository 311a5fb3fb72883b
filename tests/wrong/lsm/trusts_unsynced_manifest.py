# test: storm  recovery reads a manifest whose rename is not durable, and does not sync the folder
# next: recovery found in the manifest
# rule: 14, 18, 22
import os
import pathlib
import stat
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def recover(self):
        fsync = os.fsync
        os.fsync = lambda fd: None if stat.S_ISDIR(os.fstat(fd).st_mode) else fsync(fd)
        super().recover()
        os.fsync = fsync


lsm.main(Wrong)
