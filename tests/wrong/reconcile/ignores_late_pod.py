# test: storm  a pod whose create timed out is never counted
# next: count all pods
# rule: 9, 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/reconcile/python"))
from reconcile import Controller, TIMEOUT_MS, main


class Wrong(Controller):
    lost = ()

    def write(self, body):
        def on_reply(reply):
            if body["type"] == "create" and reply["body"].get("code") == 0 and body["name"] not in self.cache:
                self.lost += (body["name"],)
            self.on_written(reply["body"])
        self.writes_in_flight += 1
        self.node.rpc(self.api, body, on_reply, TIMEOUT_MS)

    def reconcile_deployment(self, name, spec, pods):
        super().reconcile_deployment(name, spec, [pod for pod in pods if pod["name"] not in self.lost])


main(Wrong)
