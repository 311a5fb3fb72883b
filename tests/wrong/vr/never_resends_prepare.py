# test: normal-catch-up  an idle primary sends only commit, even if a prepare lacks its quorum
# next: never repeated that message
# source: https://github.com/vmware-archive/haret/pull/128  rule 5
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def send_heartbeats(self):
        self.broadcast(self.message("commit", commit=self.commit))

    def on_commit(self, msg):
        super().on_commit(msg)
        if self.status == vr.NORMAL and msg["body"]["view"] == self.view and msg["body"]["commit"] > len(self.log):
            self.request_state(self.view)


vr.main(Wrong)
