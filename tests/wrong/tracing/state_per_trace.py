# test: context-headers  tracestate is stored under the trace ID
# next: own tracestate
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    states = {}

    def extract(self, body):
        context = super().extract(body)
        return context and context._replace(state=self.states.setdefault(context.trace_id, context.state))


Wrong().node.run()
