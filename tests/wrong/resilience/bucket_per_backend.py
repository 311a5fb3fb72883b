# test: storm  a tenant has a bucket for each backend
# next: one bucket for all backends
# rule: 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
import resilience


class Wrong(resilience.Gateway):
    def on_call(self, msg):
        self.backend = msg["body"].get("backend")
        super().on_call(msg)

    def is_within_rate(self, tenant):
        return super().is_within_rate(f"{tenant} {self.backend}")


resilience.main(Wrong)
