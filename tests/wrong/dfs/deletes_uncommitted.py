# test: stale-return  n1 deletes a block that it has seen in two reports but in no file
# next: may still be committed
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    first_seen = {}

    def delete_stale(self, name):
        super().delete_stale(name)
        for block, number in self.reports[name]:
            age = self.node.now() - self.first_seen.setdefault(block, self.node.now())
            if block not in self.committed() and age > 400:
                self.node.send(name, {"type": "delete", "block": block, "version": number})


dfs.main(Wrong)
