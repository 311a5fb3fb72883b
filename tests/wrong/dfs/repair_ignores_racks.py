# test: repair-rack  three replicas are enough, even in one rack
# next: does re-replication look at racks
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def missing_fragment(self, holders, target):
        return super().missing_fragment(holders, target) if len(holders) < 3 else None


dfs.main(Wrong)
