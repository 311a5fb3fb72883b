# test: sample-inherit  every node makes its own sampling decision
# next: inherit the decision
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def is_sampled(self, flags):
        return self.new_trace().sampled


Wrong().node.run()
