# test: read-leader-cut  a lease begins when the answers come, and not when the leader asked
# next: from when the heartbeat was sent
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))
import lease


class Wrong(lease.Lease):
    def on_confirmed(self, src, body):
        self.sent[body["round"]] = self.node.now()
        super().on_confirmed(src, body)


lease.raft_kv.main(Wrong)
