# test: storm  a stale update still changes the policy
# next: does the choice depend on anything but the key
# rule: 4 then 10
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def is_newer(self, config):
        self.config["policy"] = config["policy"]
        return super().is_newer(config)


main(sidecar=Wrong)
