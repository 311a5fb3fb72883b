# test: coordinator-back  n1 answers the client, and writes its commits down every 20 ms
# next: durable when it was acknowledged
# rule: 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def decide_on(self, t, commit):
        t.commit = commit
        self.node.timer("write %d" % t.number, 20, lambda: self.write_and_tell(t))

    def write_and_tell(self, t):
        self.write_commits()
        self.tell_all(t)


main(Wrong)
