"""Starts each configuration with new hosts, so an update clears the ejections and the counts of attempts in flight."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Host, Sidecar, main


class Variant(Sidecar):
    def is_newer(self, config):
        if not super().is_newer(config):
            return False
        self.hosts = {name: Host(name) for name in self.hosts}
        return True

    def retry_candidates(self, failed):
        return super().retry_candidates(self.hosts[failed.name])


main(sidecar=Variant)
