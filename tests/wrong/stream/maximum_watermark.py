# test: watermark-skew  the fastest source fires the windows
# next: minimum of the watermarks
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def watermark(self):
        return max(self.watermarks.values())


stream.main(operator_class=Wrong)
