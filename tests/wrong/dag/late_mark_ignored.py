# test: cache-reuse  an executor keeps the first description of an RDD, and misses a later mark
# next: when it is next computed
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Executor):
    marks = {}

    def should_cache(self, rdd):
        return self.marks.setdefault(rdd["rdd"], rdd["cached"])


dag.main(executor_class=Wrong)
