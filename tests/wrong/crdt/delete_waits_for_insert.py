# test: text-partition  a delete is sent only together with a later insert
# next: Is every update sent
# rule: 3
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
import crdt  # noqa: E402


class Wrong(crdt.Replica):
    def on_update(self, msg):
        if msg["body"]["type"] == "delete" and type(msg["body"].get("index")) is int:
            self.node.reply(msg, {"type": "delete_ok", **self.crdt.delete(msg["body"]["index"])})
        else:
            super().on_update(msg)


crdt.main(replica=Wrong)
