# test: eject-errors  an ejection never ends
# next: does an ejection end
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def is_ejected(self, host):
        return host.ejected_until > 0


main(sidecar=Wrong)
