# test: sample-inherit  the flags are compared with 01 instead of masked
# next: the lowest bit of the flags
# rule: 19
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Wrong(tracing.Service):
    def is_sampled(self, flags):
        return flags == 1


Wrong().node.run()
