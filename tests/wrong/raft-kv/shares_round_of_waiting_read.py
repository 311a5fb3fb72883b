# test: read-leader-cut  ReadIndex with CheckQuorum: a read shares the round of an earlier read that is still waiting
# next: confirm its leadership with a majority
# rule: 9
from read_round_off_by_one import RoundPerHeartbeat, raft_kv


class Wrong(RoundPerHeartbeat):
    def round_for_read(self):
        return self.reads[-1][0] if self.reads else super().round_for_read()


raft_kv.main(Wrong)
