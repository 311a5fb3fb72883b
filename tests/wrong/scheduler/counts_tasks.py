# test: share-fair  fairness compares numbers of tasks
# next: not the number of tasks
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/scheduler/python"))
from scheduler import Scheduler, main


class Wrong(Scheduler):
    def job_order(self, queue):
        return sorted(self.jobs_of(queue), key=lambda job: self.count(job, "running"))


main(Wrong)
