# test: deps-independent  a write that is sent again also depends on the one before it
# next: keep its own dependencies
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def on_init(self, msg):
        saved, previous = self.node.load("writes") or [], {}
        for version, _, _, deps in sorted(saved):
            deps += previous.get(version % 1000, [])
            previous[version % 1000] = [version]
        self.node.save("writes", saved)
        super().on_init(msg)


main(Wrong)
