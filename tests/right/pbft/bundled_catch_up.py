"""A replica that lags gets the state and the forwarded new_view in one message, as a list."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Bundling(Replica):
    def __init__(self, node):
        super().__init__(node)
        node.on("catch_up", self.catch_up)

    def view_change(self, name, body):
        if not (self.active and body["view"] <= self.view and self.proof and name != self.me):
            super().view_change(name, body)
            return
        parts, stable = [], self.stable
        if 0 <= body["number"] < stable["number"]:
            parts.append(self.message("state", 0, stable["number"], stable["digest"], stable=stable,
                                      text=self.states[stable["number"]]))
        self.node.send(name, {"type": "catch_up", "parts": [*parts, self.proof_again()]})

    def catch_up(self, msg):
        parts = msg["body"].get("parts")
        for part in parts if isinstance(parts, list) else ():
            if isinstance(part, dict):
                self.hear({"src": msg["src"], "body": part})


main(Bundling)
