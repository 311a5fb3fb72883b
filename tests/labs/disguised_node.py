"""disguises.py appends this file to a copy of the Python SDK, and then makes one of these classes its Node.

None of them changes whether a node is right or wrong."""
import os
import sys
import time

PlainNode = globals().get("Node", object)


class OwnClock(PlainNode):
    """Never says done, and keeps its own clock and timers, as a node with threads does."""

    def __init__(self):
        super().__init__()
        self._lockstep = False

    def _init(self, msg):
        if not self.node_id and "DLAB_NOW_MS" in os.environ:
            self._start = time.monotonic() - int(os.environ["DLAB_NOW_MS"]) / 1000
            self._now = self._clock()
        super()._init(msg)

    def timer(self, name, after_ms, handler):
        self._timers.pop(name, None)
        self._timers[name] = (self._now + max(0, int(after_ms)), handler)

    def cancel_timer(self, name):
        self._timers.pop(name, None)

    def run(self):
        globals()["_printed"].install()
        rest = b""
        while True:
            if not self._wait_for_input():
                continue
            data = os.read(0, 1 << 16)
            if not data:
                return
            *lines, rest = (rest + data).split(b"\n")
            for line in lines:
                self._handle(line)


class LateReports(OwnClock):
    """Also leaves some inputs waiting for 2 ms, and reports only its latest state, 10 ms after a change."""
    _inputs = 0

    def _handle(self, line):
        self._inputs += 1
        if self._inputs % 3 == 0:
            time.sleep(0.002)
        super()._handle(line)

    def state(self, report):
        self._latest = dict(report)
        if "late report" not in self._timers:
            self.timer("late report", 10, lambda: PlainNode.state(self, self._latest))


class ExtraMessage(PlainNode):
    """Sends `greeting` to the next node at most every 2 s, and ignores it. Kademlia may greet only a node it knows."""
    _greeting_ms = 0

    def _dispatch(self, msg):
        kind, ids = msg["body"].get("type"), self.node_ids
        if kind == "greeting" and msg["src"] in ids:
            return
        super()._dispatch(msg)
        if kind == "init" or len(ids) < 2 or self.node_id not in ids or self._now < self._greeting_ms:
            return
        peer = msg["src"] if "/kademlia/" in sys.argv[0] else ids[(ids.index(self.node_id) + 1) % len(ids)]
        if peer in ids:
            self._greeting_ms = self._now + 2000
            self.send(peer, {"type": "greeting"})
