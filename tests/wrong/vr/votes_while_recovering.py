# test: recovery-silent  a recovering replica joins view changes
# next: ignore all other messages
# rule: 23
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def unless_recovering(self, handler):
        return handler


vr.main(Wrong)
