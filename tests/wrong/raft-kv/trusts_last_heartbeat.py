# test: read-leader-cut  ReadIndex: a read waits for the latest heartbeat round, which began before the read arrived
# next: confirm its leadership with a majority
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))
from read_index import ReadIndex, raft_kv


class Wrong(ReadIndex):
    def heartbeat(self):
        self.round += 1
        self.heard = {self.round: {self.node.node_id}}
        super().heartbeat()
        self.ask_all(self.round)

    def read(self, msg):
        if not self.knows_what_is_committed():
            self.propose(msg)
        elif len(self.heard[self.round]) >= self.majority():
            self.answer_read(msg)
        else:
            self.reads.append((self.round, msg))

    def on_confirmed(self, src, body):
        heard = dict(self.heard)
        super().on_confirmed(src, body)
        self.heard = heard


raft_kv.main(Wrong)
