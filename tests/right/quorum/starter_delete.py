# part: storm
"""Like the starter, it acknowledges a delete and does nothing. `storm` belongs to part 2, and deletes to part 4."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
from quorum import Quorum, main


class NoDeletes(Quorum):
    def on_delete(self, msg):
        self.node.reply(msg, {"type": "delete_ok"})


main(NoDeletes)
