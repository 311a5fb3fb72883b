# test: storm  allows one write at a time, and never ends one that has failed
# next: follow this request
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/cap/python"))
import cap


class Wrong(cap.Cap):
    stuck = False

    def on_cp_write(self, msg):
        if self.stuck:
            self.refuse(msg)
        else:
            super().on_cp_write(msg)

    def give_up(self, msg):
        self.stuck = True
        super().give_up(msg)


cap.main(Wrong)
