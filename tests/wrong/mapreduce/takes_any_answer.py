# test: slow-late  an answer to the last job is taken for one to the present job
# next: were they fetched before n1 replied
# rule: 17, 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def took(self, worker, task, answer):
        now = self.jobs[0].number if self.jobs else 0
        super().took(worker, (now, *task[1:]), answer)


main(Wrong)
