# test: view-forged  it believes a new view without its proof
# next: require 2f + 1 entries in `changes`
# rule: 25, 24
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def is_justified(self, body):
        return True

    def carry_over(self, changes):
        if changes:
            super().carry_over(changes)


main(Wrong)
