# test: stale-return  a data node does not store data that it already has under another block or version
# next: store this version
# rule: 9, 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def store(self, version, fragment, data):
        if not any(data in self.load(other).values() for other in list(self.replicas)):
            super().store(version, fragment, data)


dfs.main(data_node=Wrong)
