# test: pipeline-crash  a data node acknowledges a block, and saves it 50 ms later
# next: save the block before it acknowledges
# rule: 9, 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def store(self, version, fragment, data):
        self.node.timer(f"save {version}", 50, lambda: dfs.DataNode.store(self, version, fragment, data))


dfs.main(data_node=Wrong)
