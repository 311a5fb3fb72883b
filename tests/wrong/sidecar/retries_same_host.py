# test: retry-idempotent  a retry may choose the host that has failed
# next: avoid the host
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def retry_candidates(self, failed):
        return self.candidates()


main(sidecar=Wrong)
