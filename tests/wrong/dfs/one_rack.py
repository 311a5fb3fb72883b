# test: meta-racks  n1 picks three nodes at random, sometimes all in one rack
# next: consider the racks
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def choose_node(self, taken):
        free = [name for name in self.live_nodes() if name not in taken]
        return free[self.node.random(len(free))] if free else None


dfs.main(Wrong)
