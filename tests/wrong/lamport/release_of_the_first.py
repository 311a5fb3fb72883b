# test: use-five  a release takes out the request that stands first, and not that of its sender
# next: Which requests were in its queue
# rule: 10, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_release(self, msg):
        if self.queue:
            self.leave(min(self.queue, key=lambda name: self.place(self.queue[name], name)))
        self.hear(msg)

    def is_first(self):
        return self.node.node_id in self.queue and super().is_first()


lamport.main(Wrong)
