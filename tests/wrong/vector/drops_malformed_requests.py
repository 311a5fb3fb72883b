# test: count-garbage  ignores a malformed request instead of rejecting it
# next: check each field first
# rule: 6
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
from vector import Vector, main  # noqa: E402


class Wrong(Vector):
    def on_init(self, msg):
        super().on_init(msg)
        self.node.reply_error = lambda *_: None


main(Wrong)
