# test: recovery-silent  the client table keeps only the latest 128 sessions
# next: however many sessions there are
# rule: 2, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vr/python"))
import vr


class Wrong(vr.Replica):
    def execute_up_to(self, op):
        super().execute_up_to(op)
        while len(self.store.clients) > 128:
            del self.store.clients[next(iter(self.store.clients))]


vr.main(Wrong)
