# test: stale-return  a returning node serves whichever version of the block it has
# next: compare the requested version
# rule: 21, 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def load(self, version):
        own = [other for other in self.replicas if other[0] == version[0]]
        return super().load(version if version in own or not own else max(own))


dfs.main(data_node=Wrong)
