# test: retry-idempotent  a retry goes to the failed host, unless the policy is ring_hash
# next: under every policy
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
import sidecar


class Wrong(sidecar.Sidecar):
    def retry_candidates(self, failed):
        if self.config["policy"] != "ring_hash" and failed.name in self.config["hosts"]:
            return [failed]
        return super().retry_candidates(failed)


sidecar.main(Wrong)
