# test: compaction-merge  only a major compaction deletes files
# next: also when an older SSTable remains
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def commit_compaction(self):
        self.save_manifest()
        if len(self.tablets[0].tables) <= 1:
            self.delete_unused_tables()


lsm.main(Wrong)
