# test: mesh-route  the origin waits for the destination
# next: before it replies
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/topologies/python"))
import topologies


class Wrong(topologies.Router):
    def on_route(self, msg):
        body = msg["body"]
        if body["to"] == self.node.node_id:
            super().on_route(msg)
        else:
            self.node.rpc(body["to"], dict(body, type="packet"), lambda _: self.node.reply(msg, {"type": "route_ok"}),
                          topologies.TIMEOUT_MS)


Wrong().node.run()
