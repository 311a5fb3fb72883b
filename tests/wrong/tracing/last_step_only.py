# test: path-steps  the path ignores earlier steps
# next: through all steps
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def critical_calls(self, spans, server):
        return super().critical_calls(spans, server)[-1:]


Wrong().node.run()
