# test: compaction-power  a compaction deletes its inputs before it saves the manifest
# next: before an input is deleted
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def commit_compaction(self):
        self.delete_unused_tables()
        self.save_manifest()

    def read_table(self, table):
        return super().read_table(table) if pathlib.Path(self.path(f"{table}.sst")).exists() else {}


lsm.main(Wrong)
