# test: handoff-down  who is away is not replaced
# next: n3 was down
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/quorum/python"))
import quorum


class Wrong(quorum.Quorum):
    def ask_standin(self, away, key, state, confirm, turn):
        pass


quorum.main(Wrong)
