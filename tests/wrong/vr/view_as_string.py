# test: normal-catch-up  a prepare has its view as a string
# next: Compare the fields with the tables
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def last_prepare(self):
        return {**super().last_prepare(), "view": str(self.view)}


vr.main(Wrong)
