# test: once  hands requests to the leader, and when no answer comes back, it answers error 11
# next: already appended or forwarded the request
# rule: 15
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))

from forwards import Forwards, raft_kv


class Wrong(Forwards):
    patience_ms = 300

    def say_unknown(self, msg):
        self.node.reply_error(msg, 11, "the leader does not answer")


raft_kv.main(Wrong)
