"""Unaligned checkpoints: n1 blocks no channel. It copies its state at the first barrier, applies the elements ahead of
the other barriers to the copy too, and saves the copy at the last barrier."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
from stream import Operator, main


class Copy(Operator):
    def return_credit(self, source):
        pass


class Unaligned(Operator):
    def reset(self, state):
        super().reset(state)
        self.copy, self.passed = None, set()

    def on_element(self, msg):
        kind = msg["body"]["type"]
        if self.is_current(msg) and self.copy and msg["src"] not in self.passed and kind != "barrier":
            getattr(self.copy, "process_" + kind)(msg["src"], msg["body"])
        super().on_element(msg)

    def process_barrier(self, source, barrier):
        if not self.copy:
            self.copy = Copy(self.node)
            self.copy.sums, self.copy.watermarks = dict(self.sums), dict(self.watermarks)
            self.copy.fired = list(self.fired)
        self.passed.add(source)
        if len(self.passed) == len(self.watermarks):
            self.fired = [row for row in self.fired if row not in self.copy.fired]
            self.copy.prepared = self.prepared
            self.copy.save_checkpoint(barrier["id"])
            self.copy, self.passed = None, set()


main(operator_class=Unaligned)
