# test: view-carried  it ignores the checkpoint in a new_view, and accepts any order above its own older one
# next: highest stable checkpoint in `changes`
# rule: 27
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    entering = False

    def carry_over(self, changes):
        self.entering = True
        super().carry_over(changes)
        self.entering, self.first = False, 1

    def forget(self, stable):
        if not self.entering:
            super().forget(stable)


main(Wrong)
