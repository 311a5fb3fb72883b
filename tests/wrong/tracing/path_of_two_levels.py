# test: path-skew  the critical path ends two levels below the root
# next: walk back
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    depth = 0

    def critical_path(self, spans, server):
        self.depth += 1
        jobs = super().critical_path(spans, server) if self.depth <= 2 else [server["job"]]
        self.depth -= 1
        return jobs


Wrong().node.run()
