# test: roam-lag  a client's write is visible before its context has arrived
# next: moved to another node
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import NODE_SLOTS, Replica, main


class Wrong(Replica):
    def can_serve(self, msg, context):
        return msg["body"]["type"] == "write" or super().can_serve(msg, context)

    def serve_write(self, msg, context):
        self.context = context
        super().serve_write(msg, context)

    def next_version(self):
        return (max([0, *self.writes, *self.context]) // NODE_SLOTS + 1) * NODE_SLOTS + self.number

    def context_after_write(self, context, write):
        return [version for version in context if version not in self.visible] + [write.version]

    def is_ready(self, write):
        return write.version % NODE_SLOTS == self.number or super().is_ready(write)


main(Wrong)
