# test: narrow-pipeline  every operation is a round of tasks
# next: whole chain
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def is_wide(self, child, parent):
        return True


dag.main(driver_class=Wrong)
