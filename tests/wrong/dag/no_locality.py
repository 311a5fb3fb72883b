# test: cache-reuse  tasks go round-robin, wherever the cached partitions are
# next: has the cached partition
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    turn = 0

    def executor_for(self, partition):
        self.turn += 1
        return self.node.node_ids[1 + self.turn % (len(self.node.node_ids) - 1)]


dag.main(driver_class=Wrong)
