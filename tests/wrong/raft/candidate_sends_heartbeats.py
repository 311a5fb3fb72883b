# test: elect-again  who has led once goes on with its heartbeats, also when it stands again
# next: stop its heartbeats when it steps down
# rule: 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft"))
import paper


class Wrong(paper.Paper):
    def on_heartbeat(self):
        self.node.timer("heartbeat", paper.raft.HEARTBEAT_MS, self.on_heartbeat)
        if self.role == "follower":
            return
        for peer in self.receivers():
            self.send(peer)


paper.raft.main(Wrong)
