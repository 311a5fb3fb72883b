# test: log-no-quorum  answers 14 as soon as an entry is replaced in its own log, though others still have it
# next: already appended or forwarded the command
# rule: 20
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/raft/python"))
import raft


class Wrong(raft.Raft):
    def drop_from(self, index):
        super().drop_from(index)
        for lost in [i for i in self.waiting if i >= index]:
            self.node.reply_error(self.waiting.pop(lost)[1], 14, "another entry has taken its place")


raft.main(Wrong)
