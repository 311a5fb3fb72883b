# test: slow-late  a page that two workers have mapped is fetched from both
# next: the output of only one attempt
# rule: 13, 17
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def finish(self, job, worker, task, answer):
        if task[1] == "map":
            self.have = {**getattr(self, "have", {}), (worker, task): True}
        super().finish(job, worker, task, answer)

    def places(self, job):
        places = {}
        for worker, (number, _, page) in self.have:
            if number == job.number:
                places.setdefault(worker, []).append(page)
        return places


main(Wrong)
