# test: snap-sessions  a client whose entry is covered by an installed snapshot gets error 11
# next: installs a snapshot
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft-kv/python"))
raft_kv = __import__("raft-kv")


class Wrong(raft_kv.RaftKv):
    earlier = ()

    def give_up_waiting(self):
        self.earlier, self.waiting = list(self.waiting.items()), {}

    def install(self, snapshot):
        super().install(snapshot)
        for _, msg in self.earlier:
            self.refuse(msg)
        self.earlier = ()


raft_kv.main(Wrong)
