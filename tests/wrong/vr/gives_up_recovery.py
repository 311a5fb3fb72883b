# test: storm  a replica asks for its state only eight times
# next: resend recovery
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    attempts = 0

    def send_recovery(self):
        self.attempts += 1
        if self.attempts <= 8:
            super().send_recovery()


vr.main(Wrong)
