# test: retry-lost  the calls of a step share one count of attempts
# next: its own count of attempts
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def next_step(self, job):
        job.timeouts = 0
        super().next_step(job)

    def on_outcome(self, job, call, number, span, reply):
        job.timeouts += reply["body"]["type"] == "error"
        super().on_outcome(job, call, job.timeouts, span, reply)


Wrong().node.run()
