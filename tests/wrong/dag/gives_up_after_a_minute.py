# test: storm  n1 drops a job that has run for a minute
# next: keep trying
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def on_collect(self, msg):
        msg["began"] = self.node.now()
        super().on_collect(msg)

    def schedule(self):
        self.jobs = [job for job in self.jobs if self.node.now() - job[0]["began"] < 60000]
        super().schedule()


dag.main(driver_class=Wrong)
