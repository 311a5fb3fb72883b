# part: discover
"""Each configuration begins at a random host."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Variant(Sidecar):
    def is_newer(self, config):
        if not super().is_newer(config):
            return False
        self.turn = self.node.random(12)
        return True


main(Variant)
