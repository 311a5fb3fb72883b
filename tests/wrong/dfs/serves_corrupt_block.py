# test: checksum-read  the checksum is never verified
# next: verify the checksum
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.DataNode):
    def is_intact(self, saved):
        return True


dfs.main(data_node=Wrong)
