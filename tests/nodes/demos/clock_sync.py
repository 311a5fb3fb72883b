"""The node of the clock-drift demo: draws each node's interval and wall clock as errors from true time."""
from drawing import Picture, after_each_event, item, reference

clock_sync = reference("clock-sync")
EPOCH_MS = 1767225600000  # true wall-clock time when a simulated run begins


def interval_item(at, name, interval, row):
    earliest, latest = interval
    return item(at, f"{name}: {latest - earliest} ms", from_=earliest - EPOCH_MS, to=latest - EPOCH_MS, **row)


class Drawn(clock_sync.ClockSync):
    """A node does not know true time. It shows its readings as `relative`, and the picture subtracts the run's time."""

    def __init__(self):
        super().__init__()
        self.sampled = None  # the interval when the current sample arrived
        picture = Picture(self.node, "axis:intervals and wall clocks, minus true time")
        after_each_event(self.node, lambda: picture.draw(self.items()))

    def add_sample(self, sample):
        super().add_sample(sample)
        if self.sample is sample:
            self.sampled = self.interval()

    def items(self):
        me, wall = self.node.node_id, self.node.wall()
        if self.is_server():
            yield item(me, f"true time: the clock of {me}", from_=0, unit="ms", min=-400, max=600)
            return
        row = {"row": me, "rank": int(me[1:]), "tone": me, "relative": True}
        yield item(f"{me}.wall", "wall clock", from_=wall - EPOCH_MS, **row)
        if self.sampled:
            yield interval_item(me, "interval", self.interval(), row)
            yield interval_item(f"{me}.sample", "last sync", self.sampled, dict(row, tone="sample"))


Drawn().node.run()
