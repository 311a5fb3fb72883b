# test: one-node  asks whether there is a message, and 0 counts as none
# next: with error 12 (malformed-request): message must be a whole number
# rule: 2, 5
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours


class Wrong(neighbours.Neighbours):
    def is_value(self, value):
        return value and super().is_value(value)


neighbours.main(Wrong)
