# test: coordinator-back  n1 writes the commit down when the first node has confirmed it
# next: saved before they were sent
# rule: 19, 14
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/two-phase-commit/python"))
from two_phase_commit import Bank, main


class Wrong(Bank):
    def decide_on(self, t, commit):
        t.commit = commit
        self.tell_all(t)

    def confirm(self, t, name):
        self.write_commits()
        super().confirm(t, name)


main(Wrong)
