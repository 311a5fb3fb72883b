# test: recovery-stale  recovery ends at the first response from a primary
# next: a deposed primary still answers
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def recovered_state(self):
        return next((response for response in self.responses.values() if "log" in response), None)


vr.main(Wrong)
