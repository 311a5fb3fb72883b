# test: sample-inherit  an unsampled trace carries no context
# next: also in a trace that is not sampled
# rule: 6, 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def inject(self, context, body):
        if context.sampled:
            super().inject(context, body)


Wrong().node.run()
