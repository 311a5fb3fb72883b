# test: share-capacity  the queues are served in a fixed order
# next: usage / guarantee
# rule: 8
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def queue_order(self):
        return list(self.queues.values())


main(Wrong)
