# test: lineage-shuffle  only the task that failed is repeated
# next: forget a shuffle output
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def forget_outputs(self, failed):
        pass

    def schedule(self):
        self.node.timer("schedule", 200, super().schedule)


dag.main(driver_class=Wrong)
