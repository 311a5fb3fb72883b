# test: lineage-shuffle  one lost output restarts the whole job
# next: forget only what was on the failed executor
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def forget_outputs(self, failed):
        for executor in self.node.node_ids:
            super().forget_outputs(executor)


dag.main(driver_class=Wrong)
