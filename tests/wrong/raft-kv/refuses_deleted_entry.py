# test: everything  a client gets error 11 as soon as its entry is replaced on this node
# next: already appended or forwarded
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    earlier = ()

    def give_up_waiting(self):
        self.earlier, self.waiting = list(self.waiting.items()), {}

    def truncate_and_append(self, previous, entries):
        terms = {index: self.term_at(index) for index, _ in self.earlier}
        super().truncate_and_append(previous, entries)
        for index, msg in self.earlier:
            if self.term_at(index) != terms[index]:
                self.refuse(msg)
        self.earlier = [(index, msg) for index, msg in self.earlier if self.term_at(index) == terms[index]]


raft_kv.main(Wrong)
