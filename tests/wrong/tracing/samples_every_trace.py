# test: sample-ratio  a sample_percent above 0 samples every new trace
# next: use sample_percent from the config
# rule: 21
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
from tracing import Service


class Wrong(Service):
    def new_trace(self):
        return super().new_trace()._replace(sampled=self.node.config.get("sample_percent", 100) > 0)


Wrong().node.run()
