# test: view-stable  only the primary of view 0 sends commit while it is idle
# next: as a heartbeat
# rule: 20
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def send_heartbeats(self):
        if self.view == 0 or self.commit < len(self.log):
            super().send_heartbeats()


vr.main(Wrong)
