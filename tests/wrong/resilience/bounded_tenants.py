# test: limit-rate  the table of tenants is cleared when it has 128 entries
# next: however many tenants
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def is_within_rate(self, tenant):
        if len(self.tenants) == 128:
            self.tenants.clear()
        return super().is_within_rate(tenant)


main(gateway=Wrong)
