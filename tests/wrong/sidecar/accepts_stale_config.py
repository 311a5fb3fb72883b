# test: discover-updates  the last message wins, whatever its epoch
# next: an older epoch ignored
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def is_newer(self, config):
        return True


main(sidecar=Wrong)
