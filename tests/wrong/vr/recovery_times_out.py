# test: recovery-rolling  after 30 s without a response, a replica assumes that it had no state
# next: until it has recovered
# rule: 23, 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    attempts = 0

    def send_recovery(self):
        self.attempts += 1
        if self.attempts > 300:
            self.enter(vr.NORMAL, 0)
        else:
            super().send_recovery()


vr.main(Wrong)
