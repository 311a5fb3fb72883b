# test: view-logs  only requests with a waiting client count as in progress
# next: inherited in a view change
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def on_request(self, msg):
        self.was_waiting = set(self.waiting)
        super().on_request(msg)

    def is_in_progress(self, request):
        return (request["session"], request["seq"]) in self.was_waiting


vr.main(Wrong)
