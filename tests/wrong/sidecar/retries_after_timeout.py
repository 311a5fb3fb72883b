# test: retry-unsafe  a timeout is taken to mean that nothing happened
# next: check `idempotent`
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def is_safe_to_retry(self, call, reply):
        return call["body"]["idempotent"] or reply["code"] == 0


main(sidecar=Wrong)
