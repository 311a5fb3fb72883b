# test: many-count  reducers begin when all pages are given out, and not when all are mapped
# next: were they fetched before n1 replied
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def open_tasks(self, job):
        under_way = {task for task, _ in self.busy.values()}
        maps = [task for task in super().open_tasks(job) if task not in under_way]
        return maps or [(job.number, "reduce", share) for share in range(self.shares()) if share not in job.words]


main(Wrong)
