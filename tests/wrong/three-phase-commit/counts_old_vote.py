# test: recover-all  a restarted n1 counts a vote on its previous transaction for the new one
# next: count a vote only
# rule: 13, 3
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/three-phase-commit/python"))
from three_phase_commit import Coordinator, main


class Wrong(Coordinator):
    def prepare(self, transfer):
        self.early = {}
        self.node.on("prepare_ok", lambda msg: self.early.update({msg["src"]: msg["body"]}))
        super().prepare(transfer)

    def count_votes(self, participants, replies):
        super().count_votes(participants, {name: self.early.get(name, vote) for name, vote in replies.items()})


main(coordinator=Wrong)
