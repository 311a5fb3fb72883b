# test: view-transfer  state transfer drops the log before the new one arrives
# next: before it has received
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def request_state(self, view):
        if view > self.last_normal:
            self.enter(vr.NORMAL, view)
            self.replace_log(self.log[:self.commit])
        super().request_state(view)


vr.main(Wrong)
