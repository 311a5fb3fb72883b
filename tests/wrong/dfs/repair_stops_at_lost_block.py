# test: repair-node  a round of repairs ends at the first block without a replica
# next: does the repair go on
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def repair(self):
        self.is_stuck = False
        super().repair()

    def holders(self, version):
        holders = super().holders(version)
        self.is_stuck = getattr(self, "is_stuck", False) or not holders
        return holders

    def missing_fragment(self, holders, target):
        return None if self.is_stuck else super().missing_fragment(holders, target)


dfs.main(Wrong)
