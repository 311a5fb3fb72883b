# test: read-leader-cut  ReadIndex: a retried read has the context of its first attempt, whose late replies confirm it
# next: confirm its leadership with a majority
# source: https://github.com/etcd-io/etcd/issues/20418 (rule 9)
# rule: 9
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/raft-kv"))
from read_index import ReadIndex, raft_kv


class Wrong(ReadIndex):
    def read(self, msg):
        context = [msg["body"].get("session"), msg["body"].get("seq")]
        if None in context or not self.knows_what_is_committed():
            self.propose(msg)
            return
        self.reads.append((context, msg))
        self.heard[str(context)] = {self.node.node_id}
        self.ask_all(context)

    def on_confirmed(self, src, body):
        contexts = [context for context, _ in self.reads]
        if self.role != "leader" or body["term"] != self.term or body["round"] not in contexts:
            return
        heard = self.heard[str(body["round"])]
        heard.add(src)
        if len(heard) >= self.majority():
            confirmed = contexts.index(body["round"]) + 1
            for _, msg in self.reads[:confirmed]:
                self.answer_read(msg)
            del self.reads[:confirmed]


raft_kv.main(Wrong)
