# test: many-count  the next page is given out when the last one is mapped
# next: wait for one task to finish
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def choose(self):
        return None if self.busy else super().choose()

    def took(self, worker, task, answer):
        self.workers.append(self.workers.pop(0))   # everybody has a turn
        super().took(worker, task, answer)


main(Wrong)
