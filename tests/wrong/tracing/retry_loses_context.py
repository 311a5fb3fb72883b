# test: retry-lost  a retry starts a new trace
# next: this message is a retry
# rule: 17, 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def client_span(self, job, call, number):
        return self.start_span(job.span.context if number == 1 else self.new_trace(), "client", call["job"])


Wrong().node.run()
