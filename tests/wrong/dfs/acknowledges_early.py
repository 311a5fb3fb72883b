# test: pipeline-write  a node replies without waiting for the rest of the pipeline
# next: wait for the rest of the pipeline
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def forward(self, msg, rest):
        if rest:
            self.node.rpc(rest[0], msg["body"], lambda answer: None)
        self.node.reply(msg, {"type": "write_ok"})


dfs.main(data_node=Wrong)
