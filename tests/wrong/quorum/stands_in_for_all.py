# test: handoff-alone  one node stands in for all that are away, and counts for each of them
# next: count twice towards w
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def ask_standin(self, away, key, state, confirm, turn, tries=8):
        super().ask_standin(away, key, state, lambda name, state: confirm(away, state), 0, tries)


quorum.main(Wrong)
