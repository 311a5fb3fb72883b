# test: checksum-copy  the checksum is verified for clients only
# next: verified before a block is copied
# rule: 25
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def on_fetch(self, msg):
        self.is_intact = lambda saved: True
        super().on_fetch(msg)
        del self.is_intact


dfs.main(data_node=Wrong)
