# test: recovery-rolling  the log is saved, which VR does not need
# next: keeps its log in memory
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def append(self, request):
        super().append(request)
        self.node.save("log", self.log)


vr.main(Wrong)
