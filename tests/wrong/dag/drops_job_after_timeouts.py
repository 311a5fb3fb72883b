# test: storm  n1 drops its jobs after a few timeouts in a row
# next: keep trying
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    timeouts = 0

    def on_task_end(self, last, partition, is_map, executor, msg):
        self.timeouts = self.timeouts + 1 if msg["body"]["type"] == "error" else 0
        if self.timeouts >= dag.PARTITIONS:
            self.jobs, self.timeouts = [], 0
        super().on_task_end(last, partition, is_map, executor, msg)


dag.main(driver_class=Wrong)
