# test: storm  the calls of a repeated job hang under the span of its first execution
# next: the server span of its own execution
# rule: 16
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
from tracing import Service


class Wrong(Service):
    first = {}

    def client_span(self, job, call, number):
        context = self.first.setdefault((job.span.context.trace_id, job.span.job), job.span.context)
        return self.start_span(context, "client", call["job"])


Wrong().node.run()
