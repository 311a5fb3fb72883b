# test: eject-all  one of three hosts counts as half
# next: How does n1 round
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def candidates(self):
        listed = [self.hosts[name] for name in self.config["hosts"]]
        healthy = [host for host in listed if not self.is_ejected(host)]
        return healthy if len(healthy) >= max(1, len(listed) // 2) else listed


main(sidecar=Wrong)
