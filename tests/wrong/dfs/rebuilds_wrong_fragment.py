# test: parity-repair  a rebuilt fragment always has the contents of the first half
# next: which fragments did this node combine
# rule: 30
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def on_restore(self, msg):
        def done(data):
            if data is not None:
                half = data[:len(data) // 2]
                self.store(dfs.version_in(msg["body"]), msg["body"]["fragment"], half + half)
        self.gather(dfs.version_in(msg["body"]), {}, msg["body"]["nodes"], done)


dfs.main(data_node=Wrong)
