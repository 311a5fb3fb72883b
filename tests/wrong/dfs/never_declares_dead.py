# test: repair-node  n1 keeps counting the replicas of a dead node
# next: declare a data node dead
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def live_nodes(self):
        return list(self.racks)


dfs.main(Wrong)
