# test: deps-album  a full context drops its oldest entry
# next: however many
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/causal/python"))
from causal import Replica, main


class Wrong(Replica):
    def context_after_read(self, context, write):
        return ([version for version in context if version != write.version] + [write.version])[-16:]


main(Wrong)
