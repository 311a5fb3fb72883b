# test: view-logs  the set of requests in progress survives a view change that discards them
# next: still count it as in progress
# rule: 5
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    prepared = set()

    def prepare(self, request):
        self.prepared.add((request["session"], request["seq"]))
        super().prepare(request)

    def is_in_progress(self, request):
        return (request["session"], request["seq"]) in self.prepared or super().is_in_progress(request)


vr.main(Wrong)
