# test: barrier-stale  a barrier from before a restore still blocks its channel
# next: barrier of an earlier epoch
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def is_current(self, msg):
        return msg["body"]["type"] == "barrier" or super().is_current(msg)


stream.main(operator_class=Wrong)
