# test: read-crash  a node that has just started votes at once, though the leader's lease may count on it
# next: must withhold its vote
# rule: 9
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))
import lease


class Wrong(lease.Lease):
    def on_init(self, msg):
        super().on_init(msg)
        self.quiet_until = 0


lease.raft_kv.main(Wrong)
