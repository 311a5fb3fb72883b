# test: log-behind  votes for the longer log, whatever its last term is
# next: how a voter compares the candidate's log
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def is_up_to_date(self, body):
        return body["last_log_index"] >= self.last_index()


raft.main(Wrong)
