# test: pipeline-crash  a node does not reply when the rest of the pipeline fails
# next: reply after a timeout
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs  # noqa: E402


class Wrong(dfs.DataNode):
    def forward(self, msg, rest):
        def answered(answer):
            if answer["body"]["type"] == "write_ok":
                self.node.reply(msg, {"type": "write_ok"})
        if rest:
            self.node.rpc(rest[0], msg["body"], answered)
        else:
            super().forward(msg, rest)


dfs.main(data_node=Wrong)
