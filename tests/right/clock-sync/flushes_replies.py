"""A reply to bounds waits for at most 5 ms, and leaves earlier if a sample arrives."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/clock-sync/python"))
from clock_sync import ClockSync


class Flushes(ClockSync):
    waiting = ()

    def on_bounds(self, msg):
        if not self.waiting:
            self.node.timer("flush", 5, self.flush)
        self.waiting += (msg,)

    def add_sample(self, sample):
        super().add_sample(sample)
        self.flush()

    def flush(self):
        for msg in self.waiting:
            super().on_bounds(msg)
        self.waiting = ()


Flushes().node.run()
