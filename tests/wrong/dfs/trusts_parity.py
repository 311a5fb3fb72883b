# test: parity-repair  the XOR fragment is never verified
# next: including the XOR
# rule: 31
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def load(self, version):
        if self.replicas.get(version) == 2:
            return {2: self.node.load(self.file_name(version))["data"]}
        return super().load(version)


dfs.main(data_node=Wrong)
