# test: preempt-reclaim  borrowed memory is never reclaimed
# next: kill tasks to make room
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def may_preempt(self, job):
        return False


main(Wrong)
