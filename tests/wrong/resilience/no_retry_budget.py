# test: retry-budget  retries are free
# next: take a token
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def may_retry(self, call, backoff_ms):
        return call.attempts < 3 and self.node.now() + backoff_ms < call.deadline


main(gateway=Wrong)
