# test: repair-node  each commit restarts the repair timer
# next: restart a timer of n1
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def on_commit(self, msg):
        super().on_commit(msg)
        self.node.timer("repair", 2 * dfs.HEARTBEAT_MS, self.repair)


dfs.main(Wrong)
