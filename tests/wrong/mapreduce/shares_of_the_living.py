# test: crash-map  there are as many shares as workers that n1 believes to live: it changes in the midst of a job
# next: were they fetched before n1 replied
# rule: 13, 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    dead = ()

    def shares(self):
        return len(self.workers) - len(self.dead)

    def took(self, worker, task, answer):
        others = set(self.dead) - {worker}
        self.dead = others | {worker} if answer["type"] == "error" else others
        super().took(worker, task, answer)


main(Wrong)
