# test: context-propagate  the current span is a global variable
# next: keep the context while a job waits
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def start_span(self, parent, kind, job):
        span = super().start_span(parent if kind == "server" else self.current, kind, job)
        if kind == "server":
            self.current = span.context
        return span


Wrong().node.run()
