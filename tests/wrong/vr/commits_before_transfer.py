# test: view-partition  a commit from a view whose log has not arrived executes the old log
# next: only once it has that view's log
# rule: 10, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def send_heartbeats(self):
        self.broadcast(self.message("commit", commit=self.commit))
        super().send_heartbeats()

    def on_commit(self, msg):
        if self.follows(msg) or msg["body"]["view"] >= self.view:
            self.execute_up_to(msg["body"]["commit"])

    def replace_log(self, log):
        super().replace_log(self.log[:self.commit] + log[self.commit:])


vr.main(Wrong)
