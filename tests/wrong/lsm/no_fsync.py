# test: wal-power  the log is never synced
# next: is the log synced before the reply
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def sync_log(self):
        pass


lsm.main(Wrong)
