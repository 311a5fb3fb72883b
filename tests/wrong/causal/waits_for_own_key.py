# test: roam-partition  a read waits only for the writes of its own key in the context
# next: hold each read and write
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
import causal


class Wrong(causal.Replica):
    def can_serve(self, msg, context):
        if msg["body"]["type"] == "read":
            context = [version for version in context if version // 10 % 100 == msg["body"]["key"] % 100]
        return super().can_serve(msg, context)

    def serve_write(self, msg, context):
        self.key = msg["body"]["key"]
        super().serve_write(msg, context)

    def next_version(self):
        """Two digits of a version name its key."""
        return super().next_version() + self.key % 100 * 10


causal.main(Wrong)
