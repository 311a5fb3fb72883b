# test: storm  without a threshold, a peer is suspected only when phi reaches its limit
# next: or 8 without one
# rule: 17
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    def on_suspects(self, msg):
        if "threshold" in msg["body"]:
            return super().on_suspects(msg)
        suspected = [name for name in self.peers if self.is_suspected(name, heartbeat.PHI_MAX)]
        self.node.reply(msg, {"type": "suspects_ok", "suspected": suspected})


Wrong().node.run()
