# test: eject-all  there is no limit on ejections
# next: eject every host
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def candidates(self):
        return [self.hosts[name] for name in self.config["hosts"] if not self.is_ejected(self.hosts[name])]


main(sidecar=Wrong)
