# test: repair-rack  n1 repeats a repair order to the same target, even if that has crashed
# next: still wait for the copy
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/dfs/python"))
import dfs


class Wrong(dfs.MetadataServer):
    targets = {}

    def repair(self):
        for version in self.committed().items():
            holders = self.holders(version)
            target = self.targets.pop(version, None)
            if not target or version in self.reports[target]:
                target = self.choose_node(list(holders))
            fragment = self.missing_fragment(holders, target) if holders and target else None
            if fragment is not None:
                self.targets[version] = target
                self.node.send(target, {"type": "restore", "block": version[0], "version": version[1],
                                        "fragment": fragment, "nodes": list(holders)})
        self.node.timer("repair", dfs.HEARTBEAT_MS, self.repair)


dfs.main(Wrong)
