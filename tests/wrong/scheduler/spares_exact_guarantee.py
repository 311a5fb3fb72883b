# test: storm  no kill may take a queue down to exactly its guarantee
# next: fall to exactly its own
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
import scheduler


class Wrong(scheduler.Scheduler):
    def can_spare(self, victim):
        queue = self.queues[victim["queue"]]
        return self.queue_usage(queue) - victim["memory"] > queue["guarantee"]


scheduler.main(Wrong)
