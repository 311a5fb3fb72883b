# test: stale-return  an order to delete a stale version removes all but the newest, which may be uncommitted
# next: exactly the version that the order names
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def on_delete(self, msg):
        versions = sorted(version for version in self.replicas if version[0] == msg["body"]["block"])
        for version in versions[:-1]:
            self.delete(version)
        super().on_delete(msg)


dfs.main(data_node=Wrong)
