# test: storm  a task whose fetch failed still computes, so a cached RDD keeps a partition made from part of its input
# next: can a failed task store a partition
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Executor):
    def on_buckets(self, task, id, executor, msg):
        super().on_buckets(task, id, executor, msg)
        if msg["body"]["type"] != "fetch_ok":
            self.add_input(task, id, [])

    def finish_if_ready(self, task):
        if not task.failed:
            super().finish_if_ready(task)
        elif not task.waiting:
            self.compute(task, task.request["body"]["rdd"])


dag.main(executor_class=Wrong)
