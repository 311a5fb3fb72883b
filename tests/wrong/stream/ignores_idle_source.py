# test: watermark-skew  a source that is silent for 30 s leaves the minimum
# next: a minute without requests
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/stream/python"))
import stream


class Wrong(stream.Operator):
    heard = {}

    def process_watermark(self, source, watermark):
        self.heard[source] = self.node.now()
        super().process_watermark(source, watermark)

    def watermark(self):
        now = self.node.now()
        return min((time for name, time in self.watermarks.items() if now - self.heard.get(name, now) < 30000),
                   default=0)


stream.main(operator_class=Wrong)
