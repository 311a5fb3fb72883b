# test: storm  a queue is skipped if any of its pending tasks would exceed the limit
# next: -
# rule: 8, 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def is_within_limit(self, queue, job):
        largest = max((other for other in self.jobs_of(queue) if self.pending(other) > 0), key=lambda j: j["memory"])
        return super().is_within_limit(queue, largest)


scheduler.main(Wrong)
