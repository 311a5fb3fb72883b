# test: preempt-reclaim  any task of another queue can be a victim
# next: still have its guarantee
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def can_spare(self, victim):
        return not self.queues[victim["queue"]]["preempt"]


main(Wrong)
