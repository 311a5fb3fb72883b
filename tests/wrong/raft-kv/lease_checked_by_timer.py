# test: read-leader-cut  the lease is checked by a periodic timer, and not at each read
# next: confirm its leadership with a majority
# source: https://github.com/sofastack/sofa-jraft/pull/34  rule 9
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))
import lease


class Wrong(lease.Lease):
    def become_leader(self):
        self.lease_until = self.node.now() + lease.NO_VOTE_MS
        super().become_leader()
        self.check_lease()

    def check_lease(self):
        if self.role == "leader" and self.node.now() >= self.lease_until:
            self.become_follower()
        elif self.role == "leader":
            self.node.timer("lease", lease.NO_VOTE_MS // 2, self.check_lease)

    def heartbeat(self):
        super().heartbeat()
        self.round += 1
        self.heard[self.round] = {self.node.node_id}
        self.ask_all(self.round)

    def on_confirmed(self, src, body):
        if self.role == "leader" and body["term"] == self.term:
            self.heard[body["round"]].add(src)
            if len(self.heard[body["round"]]) >= self.majority():
                self.lease_until = max(self.lease_until, self.sent[body["round"]] + lease.NO_VOTE_MS)

    def read(self, msg):
        if self.knows_what_is_committed():
            self.answer_read(msg)
        else:
            self.propose(msg)


lease.raft_kv.main(Wrong)
