# test: storm  the node's own pause restarts every silence
# next: itself was paused
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat


class Wrong(heartbeat.Detector):
    ticked = None

    def tick(self):
        if self.ticked is not None and self.now() - self.ticked > 500:
            for peer in self.peers.values():
                peer.last_arrival = self.now()
        self.ticked = self.now()
        super().tick()


Wrong().node.run()
