# test: shuffle-reduce  a reduce after a map is not shuffled
# next: meet in one partition
# rule: 1, 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def is_partitioned(self, rdd):
        return super().is_partitioned(dict(rdd, op="filter") if rdd["op"] == "map" else rdd)


dag.main(driver_class=Wrong)
