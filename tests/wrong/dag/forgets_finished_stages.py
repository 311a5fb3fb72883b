# test: cache-shuffle  each job runs all of its stages
# next: remember the shuffle outputs
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def on_collect(self, msg):
        for executor in self.node.node_ids:
            self.forget_outputs(executor)
        super().on_collect(msg)


dag.main(driver_class=Wrong)
