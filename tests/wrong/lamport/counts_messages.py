# test: use-five  counts messages since its request, not the nodes that they came from
# next: before it had heard a later one from
# rule: 10, 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_lock(self, msg):
        self.later = 0
        super().on_lock(msg)

    def hear(self, msg):
        self.later = getattr(self, "later", 0) + 1
        super().hear(msg)

    def all_are_later(self):
        return self.later >= len(self.others)


lamport.main(Wrong)
