# test: normal-catch-up  a prepare announces the commit of the operation that it carries
# next: how does the primary count prepare_ok
# rule: 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def last_prepare(self):
        return {**super().last_prepare(), "commit": len(self.log)}


vr.main(Wrong)
