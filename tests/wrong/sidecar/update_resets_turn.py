# test: discover-updates  every new configuration begins at its first host
# next: reset the turn
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def is_newer(self, config):
        if not super().is_newer(config):
            return False
        self.turn = 0
        return True


main(Wrong)
