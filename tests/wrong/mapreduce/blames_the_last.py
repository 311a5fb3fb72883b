# test: crash-map  a reducer names the last worker that it asked, not the silent one (a lambda in a loop)
# next: -
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def lose(self, job, worker):
        super().lose(job, list(self.places(job))[-1] if job.where else worker)


main(Wrong)
