# test: normal-catch-up  a backup does not acknowledge a prepare that it already has
# next: n2 received it, and sent no direct reply
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def on_prepare(self, msg):
        if msg["body"]["op"] > len(self.log):
            super().on_prepare(msg)
        else:
            self.follows(msg)


vr.main(Wrong)
