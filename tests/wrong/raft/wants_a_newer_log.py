# test: elect-stand  votes only for a log that is newer than its own, and not for an equal one
# next: accept a log equal to their own
# rule: 7 then 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def is_up_to_date(self, body):
        return (body["last_log_term"], body["last_log_index"]) > (self.last_term(), self.last_index())


raft.main(Wrong)
