# test: meta-files  locate takes a file whose path begins with the requested one
# next: paths compared in full
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def on_locate(self, msg):
        path = msg["body"]["path"]
        msg["body"]["path"] = max((name for name in self.files if name.startswith(path)), default=path)
        super().on_locate(msg)


dfs.main(Wrong)
