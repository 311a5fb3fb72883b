# test: watermark-fire  a watermark exactly at the end does not fire the window
# next: equals its end
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    def is_complete(self, start):
        return start + stream.WINDOW < self.watermark()


stream.main(operator_class=Wrong)
