# test: cache-reuse  every partition stays in memory
# next: keep every partition
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Executor):
    def should_cache(self, rdd):
        return True


dag.main(executor_class=Wrong)
