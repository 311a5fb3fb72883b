# test: retry-lost  a timeout counts as the end of the call, although it is retried
# next: count each call once
# rule: 3, 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def on_outcome(self, job, call, number, span, reply):
        if number == 1:
            super().on_outcome(job, call, tracing.ATTEMPTS, span, reply)
        else:
            self.end_span(span)
        if reply["body"]["type"] == "error" and number < tracing.ATTEMPTS:
            self.attempt(job, call, number + 1)


Wrong().node.run()
