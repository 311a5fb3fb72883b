# test: span-tree  a call's parent is the caller's span
# next: use as the parent
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def client_span(self, job, call, number):
        return super().client_span(job, call, number)._replace(parent_id=job.span.parent_id)


Wrong().node.run()
