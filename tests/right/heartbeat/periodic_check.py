"""Uses all the freedom that the guide gives. Timeouts are checked only when heartbeats are sent, and the first is sent
after one period. The window holds 20 arrivals, the deviation is the sample's, and phi is the logistic approximation.
Its own detector waits for the longest recent interval plus a margin."""
import math
import pathlib
import statistics
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/heartbeat/python"))
import heartbeat

heartbeat.WINDOW = 19


class Sample(heartbeat.Peer):
    expired = False

    def arrive(self, now):
        super().arrive(now)
        self.expired = False

    def estimate(self):
        if len(self.intervals) < 4:
            return 100, 100
        return statistics.fmean(self.intervals), max(statistics.stdev(self.intervals), 20)


class Periodic(heartbeat.Detector):
    def on_init(self, msg):
        self.peers = {name: Sample(self.now()) for name in self.node.node_ids if name != self.node.node_id}
        self.node.timer("heartbeat", 100, self.tick)

    def tick(self):
        for peer in self.peers.values():
            peer.expired = peer.silence(self.now()) > self.timeout(peer)
        super().tick()

    def timeout(self, peer):
        return max(peer.intervals, default=500) + 120 if self.kind == "own" else super().timeout(peer)

    def phi(self, peer):
        mean, deviation = peer.estimate()
        z = min((peer.silence(self.now()) - mean) / deviation, 10)
        return math.log10(1 + math.exp(z * (1.5976 + 0.070566 * z * z)))

    def is_suspected(self, name, threshold=8):
        return super().is_suspected(name, threshold) if self.kind == "phi" else self.peers[name].expired

    def show(self, name):
        pass


Periodic().node.run()
