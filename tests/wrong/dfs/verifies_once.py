# test: checksum-read  a replica is verified only at its first read after a start
# next: on every read
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    verified = set()

    def is_intact(self, saved):
        if saved["checksum"] not in self.verified and super().is_intact(saved):
            self.verified.add(saved["checksum"])
        return saved["checksum"] in self.verified


dfs.main(data_node=Wrong)
