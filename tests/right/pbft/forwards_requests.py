# part: view-halves
"""The reference replica, except that a backup forwards a request that has waited for 200 ms to the primary. The primary
believes f + 1 equal copies, since one of them is from a correct replica."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
import pbft


class Forwarding(pbft.Replica):
    def __init__(self, node):
        super().__init__(node)
        self.vouched = {}
        node.on("forward", self.hear)

    def request(self, msg):
        before = set(self.waiting)
        super().request(msg)
        for digest in set(self.waiting) - before:
            self.node.timer("forward " + digest, 200, lambda digest=digest: self.pass_on(digest))

    def pass_on(self, digest):
        if digest in self.waiting and self.active and self.primary(self.view) != self.me:
            msg = self.requests[digest]
            self.node.send(self.primary(self.view),
                           self.message("forward", self.view, 0, digest, client=msg["src"], request=msg["body"]))

    def forward(self, name, body):
        if body["digest"] not in self.requests:
            names = self.vouched.setdefault(repr((body["client"], sorted(body["request"].items()))), set())
            names.add(name)
            if len(names) == self.faulty + 1:
                self.request({"src": body["client"], "body": body["request"]})


pbft.main(Forwarding)
