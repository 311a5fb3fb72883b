# test: many-jobs  a request that comes in the midst of a job takes its place
# next: overwrite the first one
# rule: 11, 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
from mapreduce import MapReduce, main


class Wrong(MapReduce):
    def ask(self, msg):
        self.jobs = []
        super().ask(msg)


main(Wrong)
