# test: retry-lost  an attempt that times out leaves no span
# next: also when the attempt times out
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def end_span(self, span):
        if span.kind == "server" or self.node.now() - span.start_ms < tracing.TIMEOUT_MS:
            super().end_span(span)


Wrong().node.run()
