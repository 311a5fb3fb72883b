"""The reference, with message types that the grader does not know."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class OwnNames(raft.dlab.Node):
    def send(self, dest, body):
        super().send(dest, {**body, "type": body["type"].upper()} if dest in self.node_ids else body)

    def _dispatch(self, msg):
        if msg["src"] in self.node_ids:
            msg["body"]["type"] = msg["body"]["type"].lower()
        super()._dispatch(msg)


raft.dlab.Node = OwnNames

if __name__ == "__main__":
    raft.main()
