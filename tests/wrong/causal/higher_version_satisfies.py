# test: deps-overwritten  any higher version of its key satisfies a dependency
# next: not just for a higher version
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def is_ready(self, write):
        return all(dep in self.visible or self.is_superseded(dep) for dep in write.deps)

    def is_superseded(self, dep):
        current = dep in self.writes and self.store.get(self.writes[dep].key)
        return current and current.version > dep


main(Wrong)
