# test: retry-slow  a repeated job is answered immediately, with a span of its own
# next: each execution needs its own
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    done = set()

    def on_work(self, msg):
        if msg["body"]["job"] in self.done:
            msg["body"].update(delay_ms=0, steps=[])
        self.done.add(msg["body"]["job"])
        super().on_work(msg)


Wrong().node.run()
