# test: repair-node  n1 learns of a new block only from the next regular heartbeat
# next: right after it stores a block
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs  # noqa: E402


class Wrong(dfs.DataNode):
    storing = False

    def store(self, version, fragment, data):
        self.storing = True
        super().store(version, fragment, data)
        self.storing = False

    def send_heartbeat(self):
        if not self.storing:
            super().send_heartbeat()


dfs.main(data_node=Wrong)
