# test: view-next  a view change waits for its primary forever
# next: move on to the next view
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def on_timeout(self):
        if self.status == vr.NORMAL:
            super().on_timeout()


vr.main(Wrong)
