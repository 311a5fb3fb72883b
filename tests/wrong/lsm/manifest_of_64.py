# test: compaction-merge  the manifest has room for 64 SSTables
# next: exceed a fixed size
# rule: 15, 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lsm/python"))
import lsm


class Wrong(lsm.Server):
    def save_manifest(self):
        self.node.save("manifest", [(tablet.start, tablet.end, tablet.tables[:64]) for tablet in self.tablets])


lsm.main(Wrong)
