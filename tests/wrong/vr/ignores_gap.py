# test: normal-catch-up  a backup acknowledges a prepare beyond a gap
# next: beyond a gap
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def on_prepare(self, msg):
        if self.follows(msg):
            self.append(msg["body"]["request"])
            self.node.send(msg["src"], self.message("prepare_ok", op=msg["body"]["op"]))


vr.main(Wrong)
