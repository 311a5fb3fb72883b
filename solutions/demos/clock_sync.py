"""The node of the clock-drift demo: draws each node's interval and wall clock as errors from true time."""
from functools import cached_property

from drawing import Picture, after_each_event, item, reference

clock_sync = reference("clock-sync")
LATER_MS = 2000


class Drawn(clock_sync.ClockSync):
    """A node does not know true time. It shows its readings as `relative`, and the picture subtracts the run's time."""

    def __init__(self):
        super().__init__()
        self.sampled = None  # the interval when the current sample arrived
        self.sampled_ms = 0
        self.later = None    # the interval LATER_MS after that
        picture = Picture(self.node, "axis:clock intervals around true time")
        after_each_event(self.node, lambda: picture.draw(self.items()))

    @cached_property
    def epoch_ms(self):
        """The true wall-clock time when the run began. It is saved, because the clock may be wrong at a restart."""
        epoch_ms = self.node.load("epoch") or self.node.wall() - self.node.now()
        self.node.save("epoch", epoch_ms)
        return epoch_ms

    def interval_item(self, at, interval, **keys):
        earliest, latest = (time - self.epoch_ms for time in interval)
        return item(at, f"width {latest - earliest} ms", from_=earliest, to=latest, **keys)

    def add_sample(self, sample):
        super().add_sample(sample)
        if self.sample is sample:
            if not self.sampled or self.width(sample) < self.sampled[1] - self.sampled[0] or self.later:
                self.node.log(f"synchronized: true time is within an interval of {self.width(sample)} ms")
            self.sampled, self.sampled_ms, self.later = self.interval(), self.node.now(), None

    def items(self):
        me, wall = self.node.node_id, self.node.wall() - self.epoch_ms
        if self.is_server():
            yield item(me, f"true time: the clock of {me}", from_=wall, relative=True, unit="ms", min=-200, max=300)
            return
        rank, keys = 3 * int(me[1:]), {"tone": me, "relative": True}
        if self.sampled and not self.later and self.node.now() - self.sampled_ms >= LATER_MS:
            self.later = self.interval()
        if self.sampled:
            yield self.interval_item(f"{me}.sample", self.sampled, row=f"{me} at sync", rank=rank, **keys)
        if self.later:
            yield self.interval_item(f"{me}.later", self.later, row=f"{me} after {LATER_MS // 1000} s",
                                     rank=rank + 1, **keys)
        else:
            yield item(f"{me}.wall", "wall clock", from_=wall, row=f"{me} now", rank=rank + 2, min=-400,
                       max=600, **keys)
        if self.sampled:
            yield self.interval_item(me, self.interval(), row=f"{me} now", rank=rank + 2, **keys)


Drawn().node.run()
