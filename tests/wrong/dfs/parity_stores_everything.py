# test: parity-read  a parity block is stored as three full replicas
# next: only its own fragment
# rule: 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def store(self, version, fragment, data):
        super().store(version, dfs.WHOLE, data)


dfs.main(data_node=Wrong)
