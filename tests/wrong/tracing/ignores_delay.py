# test: context-propagate  a job does not wait for delay_ms
# next: set a timer
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def on_work(self, msg):
        if type(msg["body"].get("delay_ms")) is int:
            msg["body"]["delay_ms"] = 0
        super().on_work(msg)


Wrong().node.run()
