# test: handoff-alone  a restarted fallback node resumes handoff only when a new hint arrives
# next: and resume sending it
# source: https://github.com/basho/riak_core/issues/154  rule 14
# rule: 14
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def on_init(self, msg):
        super().on_init(msg)
        self.node.cancel_timer("hints")
        self.handoff_due = False


quorum.main(Wrong)
