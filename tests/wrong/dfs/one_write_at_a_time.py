# test: pipeline-write  a data node remembers only the last write that it has forwarded
# next: keep the state of each one
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def forward(self, msg, rest):
        def answered(answer):
            if self.pending is msg:
                self.node.reply(msg, answer["body"])
        if not rest:
            return super().forward(msg, rest)
        self.pending = msg
        self.node.rpc(rest[0], msg["body"], answered, dfs.TIMEOUT_MS * len(rest))


dfs.main(data_node=Wrong)
