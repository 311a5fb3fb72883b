# test: stale-return  a deleted replica stays on disk
# next: delete its file
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def on_delete(self, msg):
        self.replicas.pop(dfs.version_in(msg["body"]), None)


dfs.main(data_node=Wrong)
