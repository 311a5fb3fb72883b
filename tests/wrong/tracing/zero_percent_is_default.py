# test: sample-inherit  a sample_percent of 0 counts as missing
# next: comparison with 0
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def new_trace(self):
        context = super().new_trace()
        return context._replace(sampled=context.sampled or not self.node.config.get("sample_percent"))


Wrong().node.run()
