# test: span-tree  the oldest of 1,000 traces is dropped
# next: when a table is full
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def end_span(self, span):
        super().end_span(span)
        if len(self.finished) > 1000:
            del self.finished[next(iter(self.finished))]


Wrong().node.run()
