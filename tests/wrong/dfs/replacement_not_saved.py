# test: meta-files  n1 saves its counter only when it allocates a new block
# next: for a replacement too
# rule: 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def on_allocate(self, msg):
        if msg["body"]["index"] < len(self.files.get(msg["body"]["path"], [])):
            self.save = lambda: None
        super().on_allocate(msg)
        self.__dict__.pop("save", None)


dfs.main(Wrong)
