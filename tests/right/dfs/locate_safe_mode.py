# part: meta-files
"""n1 refuses `locate` for 3 s after it starts, but serves `allocate` immediately."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class SafeMode(dfs.MetadataServer):
    def __init__(self, node):
        super().__init__(node)
        self.safe_until = node.now() + 3000

    def on_locate(self, msg):
        if self.node.now() <= self.safe_until:
            self.node.reply_error(msg, 11, "safe mode")
        else:
            super().on_locate(msg)


dfs.main(SafeMode)
