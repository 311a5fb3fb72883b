# test: storm  after four seconds n1 replies with the partitions that it has
# next: fetched before n1 replied
# rule: 20, 13, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def give_work(self):
        if self.jobs:
            job = self.jobs[0]
            job.began = getattr(job, "began", self.node.now())
            if self.node.now() > job.began + 4000:
                self.end_job()
        super().give_work()


mapreduce.main(Wrong)
