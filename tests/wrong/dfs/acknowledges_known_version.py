# test: storm  a duplicate of a write is acknowledged before the rest of the pipeline has it
# next: duplicate of the write
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def on_write(self, msg):
        if dfs.version_in(msg["body"]) in self.replicas:
            self.node.reply(msg, {"type": "write_ok"})
        else:
            super().on_write(msg)


dfs.main(data_node=Wrong)
