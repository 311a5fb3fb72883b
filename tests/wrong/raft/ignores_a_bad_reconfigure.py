# test: member-remove  does not reply to a reconfigure that names no node
# next: reply with the error
# rule: 43
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def reconfigure(self, msg):
        if msg["body"].get("add", msg["body"].get("remove")) in self.node.node_ids:
            super().reconfigure(msg)


raft.main(Wrong)
