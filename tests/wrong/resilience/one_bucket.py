# test: limit-rate  all tenants share a bucket
# next: its own bucket
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def is_within_rate(self, tenant):
        return super().is_within_rate("all")


main(gateway=Wrong)
