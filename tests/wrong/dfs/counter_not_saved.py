# test: meta-files  n1 saves only on a commit, and repeats versions after a restart
# next: Is the counter saved
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def on_allocate(self, msg):
        self.save = lambda: None
        super().on_allocate(msg)
        del self.save


dfs.main(Wrong)
