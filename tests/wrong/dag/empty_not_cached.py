# test: cache-reuse  an empty partition is not cached
# next: tell an empty partition
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Executor):
    def finish_if_ready(self, task):
        super().finish_if_ready(task)
        self.cache = {key: pairs for key, pairs in self.cache.items() if pairs}


dag.main(executor_class=Wrong)
