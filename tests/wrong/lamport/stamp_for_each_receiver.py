# test: use-five  every message is an event, so each node is told another stamp of the same request
# next: all copies of a request have the same timestamp
# rule: 12, 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def tell_all(self, type):
        for name in self.others:
            self.node.send(name, {"type": type, "time": self.tick()})
        return self.time


lamport.main(Wrong)
