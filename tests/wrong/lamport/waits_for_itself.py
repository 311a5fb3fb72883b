# test: use-two  waits for a later word of all nodes, and is one of them
# next: avoid waiting for itself
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def all_are_later(self):
        return all(self.heard.get(name, 0) > self.queue[self.node.node_id] for name in self.node.node_ids)


lamport.main(Wrong)
