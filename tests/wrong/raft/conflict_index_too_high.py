# test: log-follower  an index too far in its refusals: where a term of the old log is one entry long, the leader never gets behind it
# next: only after making progress
# rule: 21
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def conflict(self, prev_index):
        answer = super().conflict(prev_index)
        return dict(answer, conflict_index=answer["conflict_index"] + 1, conflict_term=None)

    def back_up(self, prev, body):
        return max(1, body["conflict_index"])


raft.main(Wrong)
