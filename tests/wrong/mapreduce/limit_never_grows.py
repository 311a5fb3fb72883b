# test: long-map  a task always has one second
# next: timeout grow
# source: https://github.com/qdrant/qdrant/pull/2903
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/mapreduce/python"))
import mapreduce


class Wrong(mapreduce.MapReduce):
    def extend_limit(self, job, task, limit, elapsed):
        pass


mapreduce.main(Wrong)
