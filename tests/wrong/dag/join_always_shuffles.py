# test: stages-plan  a partitioned parent is shuffled again
# next: already partitioned
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def is_wide(self, child, parent):
        return child["op"] in ("reduce", "join")


dag.main(driver_class=Wrong)
