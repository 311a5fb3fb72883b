# test: view-logs  a backup takes only the part of a new log that is beyond its own
# next: replace its whole uncommitted log
# rule: 8, 1
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def install(self, state):
        log = state["log"]
        super().install(dict(state, log=self.log[:len(log)] + log[len(self.log):]))


vr.main(Wrong)
