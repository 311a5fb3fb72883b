# test: stale-return  after a restart, n1 deletes the versions that still wait for a commit
# next: even after a restart
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    def load(self):
        super().load()
        self.counter_at_start = self.counter

    def delete_stale(self, name):
        super().delete_stale(name)
        committed = self.committed()
        for block, number in self.reports[name]:
            if committed.get(block, 0) < number <= self.counter_at_start:
                self.node.send(name, {"type": "delete", "block": block, "version": number})


dfs.main(Wrong)
