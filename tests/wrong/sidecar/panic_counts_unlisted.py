# test: eject-all  the panic threshold counts ejected nodes that are no longer hosts
# next: count only those
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def candidates(self):
        listed = [self.hosts[name] for name in self.config["hosts"]]
        if 2 * sum(map(self.is_ejected, self.hosts.values())) > len(listed):
            return listed
        return [host for host in listed if not self.is_ejected(host)]


main(Wrong)
