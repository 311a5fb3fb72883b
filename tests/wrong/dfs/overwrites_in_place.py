# test: pipeline-crash  a write destroys the block's old version before the new one is committed
# next: keep the old version
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def store(self, version, fragment, data):
        for old in [other for other in self.replicas if other[0] == version[0] and other[1] < version[1]]:
            self.delete(old)
        super().store(version, fragment, data)


dfs.main(data_node=Wrong)
