# test: log-bytes  entries are pipelined, and every rejection resends all later ones
# next: reordering causes rejections
# rule: 24
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def send_entries(self, peer, entries):
        super().send_entries(peer, entries)
        self.followers[peer].next += len(entries)
        self.followers[peer].awaited = 0

    def on_append_answer(self, peer, number, prev, last, body):
        if not body["success"]:
            self.followers[peer].next = prev + 1
        super().on_append_answer(peer, number, prev, last, body)


raft.main(Wrong)
