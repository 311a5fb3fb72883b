# test: share-capacity  the check of the limit leaves out the new task
# next: include the new task
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def is_within_limit(self, queue, job):
        return self.queue_usage(queue) < queue["limit"]


main(Wrong)
