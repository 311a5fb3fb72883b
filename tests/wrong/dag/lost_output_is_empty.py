# test: lineage-shuffle  a restarted executor serves empty buckets
# next: lost shuffle output
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dag/python"))
import dag


class Wrong(dag.Executor):
    def output_of(self, id, partition):
        return super().output_of(id, partition) or []


dag.main(executor_class=Wrong)
