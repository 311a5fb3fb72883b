# test: eject-errors  an update forgets all ejections
# next: after an update that still lists it
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def is_newer(self, config):
        for host in self.hosts.values():
            host.ejected_until = 0
        return super().is_newer(config)


main(sidecar=Wrong)
