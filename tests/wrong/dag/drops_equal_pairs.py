# test: narrow-collect  n1 takes a pair that another partition has too for a duplicate
# next: take each once
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Driver):
    def add_result(self, last, partition, pairs):
        known = [pair for _, results in self.jobs for part in results.values() for pair in part]
        super().add_result(last, partition, [pair for pair in pairs if pair not in known])


dag.main(Wrong)
