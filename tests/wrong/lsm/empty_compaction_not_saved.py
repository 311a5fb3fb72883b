# test: compaction-merge  a compaction with an empty result does not save the manifest
# next: exited during startup
# rule: 15, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def compact(self, key, count):
        self.tables_before = self.last_table
        super().compact(key, count)

    def commit_compaction(self):
        if self.last_table != self.tables_before:
            self.save_manifest()
        self.delete_unused_tables()


lsm.main(Wrong)
