# test: sstable-power  a flush empties the log before it saves the manifest
# next: before the log is emptied
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def commit_flush(self):
        self.truncate_log(0)
        self.save_manifest()


lsm.main(Wrong)
