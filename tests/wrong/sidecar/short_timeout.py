# test: retry-idempotent  an attempt times out after 200 ms
# next: its own timer of 500 ms
# rule: 13
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def attempt(self, call, host, is_retry):
        host.in_flight += 1
        self.node.rpc(host.name, {"type": "work", "id": call["body"]["id"], "timeout_ms": 500},
                      lambda reply: self.on_result(call, host, is_retry, reply["body"]), 200)


main(sidecar=Wrong)
