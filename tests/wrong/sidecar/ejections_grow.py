# test: eject-errors  each ejection without a success in between lasts a second longer
# next: also a repeated one
# rule: 16
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def on_update(self, msg):
        super().on_update(msg)
        self.ejections = dict.fromkeys(self.hosts, 0)

    def record(self, host, succeeded):
        before = host.ejected_until
        super().record(host, succeeded)
        if succeeded:
            self.ejections[host.name] = 0
        elif host.ejected_until != before:
            host.ejected_until += 1000 * self.ejections[host.name]
            self.ejections[host.name] += 1


main(Wrong)
