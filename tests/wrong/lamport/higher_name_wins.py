# test: use-two  the lock breaks ties in favour of the higher node name
# next: break the tie by node name
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def is_first(self):
        return self.node.node_id == max(self.queue, key=lambda name: (-self.queue[name], name))


lamport.main(Wrong)
