# test: deps-album  a write of the current value returns only the existing version as its context
# next: a value that the key already had
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def serve_write(self, msg, context):
        current = self.store.get(msg["body"]["key"])
        if current and current.value == msg["body"]["value"]:
            self.node.reply(msg, {"type": "write_ok", "context": [current.version]})
        else:
            super().serve_write(msg, context)


main(Wrong)
