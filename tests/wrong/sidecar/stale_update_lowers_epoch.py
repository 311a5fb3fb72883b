# test: discover-updates  a stale update is ignored, but its epoch is stored
# next: must not even lower the epoch
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def is_newer(self, config):
        if super().is_newer(config):
            return True
        self.config["epoch"] = config["epoch"]
        return False


main(sidecar=Wrong)
