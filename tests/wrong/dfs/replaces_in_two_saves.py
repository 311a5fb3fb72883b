# test: meta-files  a commit saves the file without its old block, and then with the new one
# next: with a single save
# rule: 5, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def on_commit(self, msg):
        path, index = msg["body"]["path"], msg["body"]["index"]
        blocks = self.files.get(path, [])
        self.node.save("metadata", [self.counter, {**self.files, path: blocks[:index] + blocks[index + 1:]}])
        super().on_commit(msg)


dfs.main(Wrong)
