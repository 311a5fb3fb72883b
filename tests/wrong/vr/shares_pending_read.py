# test: view-partition  a read is answered together with an earlier read that is not committed yet
# next: send reads through the log
# rule: 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def enter(self, status, view):
        self.reads = []
        super().enter(status, view)

    def on_request(self, msg):
        has_pending_read = self.is_primary() and self.commit < len(self.log) and self.log[-1]["type"] == "read"
        if msg["body"]["type"] == "read" and has_pending_read:
            self.reads.append((len(self.log), msg))
        else:
            super().on_request(msg)

    def execute_up_to(self, op):
        super().execute_up_to(op)
        while self.reads and self.reads[0][0] <= self.commit:
            _, msg = self.reads.pop(0)
            self.node.reply(msg, self.store.execute(msg["body"]))


vr.main(Wrong)
