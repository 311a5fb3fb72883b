# test: repair-rack  allocate falls back on dead nodes
# next: fewer than three remain
# rule: 19, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def on_allocate(self, msg):
        heard = self.last_heard
        if len(self.live_nodes()) < dfs.COPIES:
            self.last_heard = dict.fromkeys(heard, self.node.now())
        super().on_allocate(msg)
        self.last_heard = heard


dfs.main(Wrong)
