# test: snap-restart  a candidate whose whole log is compacted sends 0 as its last term
# next: follow the last vote requests
# source: https://github.com/RedisLabs/raft/pull/2  rule 7
# rule: 7, 28
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    asking = False

    def ask_for_votes(self, pre_vote):
        self.asking = True
        super().ask_for_votes(pre_vote)

    def count_votes(self, pre_vote):
        self.asking = False
        super().count_votes(pre_vote)

    def last_term(self):
        return 0 if self.asking and not self.log else super().last_term()


raft.main(Wrong)
