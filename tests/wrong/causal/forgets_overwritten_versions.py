# test: storm  a restarted node knows only the versions that it still serves or holds
# next: even one that was overwritten
# rule: 5, 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def on_init(self, msg):
        super().on_init(msg)
        self.forgotten = self.visible - {write.version for write in self.store.values()}

    def can_serve(self, msg, context):
        return super().can_serve(msg, context) and not self.forgotten & set(context)


main(Wrong)
