# test: stale-return  old versions are never deleted
# next: a version below the committed one
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def delete_stale(self, name):
        pass


dfs.main(Wrong)
