# test: storm  a worker stays busy if its task ends after its job
# next: has got no task of this job
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def took(self, worker, task, answer):
        if self.jobs and self.jobs[0].number == task[0]:
            super().took(worker, task, answer)


mapreduce.main(Wrong)
