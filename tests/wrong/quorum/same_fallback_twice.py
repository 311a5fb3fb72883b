# test: handoff-alone  picks the fallback node by the replica's index, so n1 and n3 share one, which counts twice
# next: count twice towards w
# rule: 12
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def ask_standin(self, away, key, state, confirm, turn, tries=8):
        turn = self.replicas.index(away)
        super().ask_standin(away, key, state, lambda name, state: confirm(away, state), turn, tries)


quorum.main(Wrong)
