# test: retry-lost  a retry's span starts with the first attempt
# next: its own start time
# rule: 14, 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def client_span(self, job, call, number):
        span = super().client_span(job, call, number)
        return span._replace(start_ms=span.start_ms - (number - 1) * tracing.TIMEOUT_MS)


Wrong().node.run()
