# test: use-two  takes its request out of its own queue, and tells nobody
# next: Is an old request still in the queue
# rule: 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def on_unlock(self, msg):
        del self.queue[self.node.node_id]
        self.node.reply(msg, {"type": "unlock_ok"})


lamport.main(Wrong)
