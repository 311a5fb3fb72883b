# test: use-two  where two stamps are equal, its own request comes first
# next: break the tie by node name
# rule: 12, 10
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def is_first(self):
        return self.queue[self.node.node_id] == min(self.queue.values())


lamport.main(Wrong)
