"""Sends its vote in view 1 to all, to the leader last. The copies of a new_view leave 2 ms apart."""
import functools
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff  # noqa: E402


class Variant(hotstuff.Replica):
    def send_to_others(self, body):
        if body["type"] != "new_view":
            super().send_to_others(body)
            return
        for place, name in enumerate(name for name in self.names if name != self.me):
            self.node.timer(f"copy {name}", 2 * place, functools.partial(self.send_copy, name, body))

    def send_copy(self, name, body):
        self.node.send(name, dict(body, qc=self.high_qc.encode()))

    def send_to_leader(self, view, block, body):
        if body["type"] == "vote" and block.view == 1:
            for name in reversed(self.names):
                if name not in (self.me, self.leader(view)):
                    self.node.send(name, body)
        super().send_to_leader(view, block, body)


hotstuff.main(Variant)
