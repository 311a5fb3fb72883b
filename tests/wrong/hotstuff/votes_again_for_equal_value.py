# test: storm  a second block of a view gets a vote if it has the same value
# next: vote only in later ones
# rule: 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/hotstuff/python"))
import hotstuff


class Wrong(hotstuff.Replica):
    voted = hotstuff.GENESIS

    def is_safe(self, block, parent):
        is_repeat = block[:2] == self.voted[:2] and parent.view >= self.locked_view
        if not is_repeat and not super().is_safe(block, parent):
            return False
        self.voted = block
        return True


hotstuff.main(Wrong)
