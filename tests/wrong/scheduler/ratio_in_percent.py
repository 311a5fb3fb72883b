# test: recover-restart  ratios are rounded to whole percent
# next: without rounding
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def queue_order(self):
        return sorted(self.queues.values(), key=lambda queue: 100 * self.queue_usage(queue) // queue["guarantee"])


scheduler.main(Wrong)
