# test: parity-repair  three holders count as complete, even if two have the same fragment
# next: hold the same fragment
# rule: 30
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def missing_fragment(self, holders, target):
        if dfs.WHOLE not in holders.values() and len(holders) >= dfs.COPIES:
            return None
        return super().missing_fragment(holders, target)


dfs.main(Wrong)
