# test: stale-return  n1 takes a returning node's old versions for current ones
# next: only replicas of the committed version
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def holders(self, version):
        return {name: fragment for name in self.live_nodes() for (block, _), fragment in self.reports[name].items()
                if block == version[0]}

    def delete_stale(self, name):
        pass


dfs.main(Wrong)
