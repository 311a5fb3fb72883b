# test: storm  a read that times out counts as an empty page
# next: look like an empty page
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Executor):
    def on_page(self, task, id, msg):
        super().on_page(task, id, {"body": {"type": "read_ok", "value": msg["body"].get("value", "")}})


dag.main(executor_class=Wrong)
