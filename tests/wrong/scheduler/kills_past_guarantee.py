# test: preempt-restraint  a victim's queue need only exceed its guarantee before the kill
# next: still have its guarantee after this kill
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def can_spare(self, victim):
        queue = self.queues[victim["queue"]]
        return self.queue_usage(queue) > queue["guarantee"]


scheduler.main(Wrong)
