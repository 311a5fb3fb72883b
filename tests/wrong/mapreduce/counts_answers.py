# test: slow-late  n1 counts how many answers came, and not which tasks are done: a backup task counts, too
# next: were they fetched before n1 replied
# rule: 13, 17
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def finish(self, job, worker, task, answer):
        if task[1] == "reduce" and not answer.get("lost"):
            job.answers = getattr(job, "answers", 0) + 1
            job.words.setdefault(task[2], {}).update(answer["words"])
            if job.answers == self.shares():
                self.end_job()
        else:
            super().finish(job, worker, task, answer)


main(Wrong)
