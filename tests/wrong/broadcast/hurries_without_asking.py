# test: at-once  who is in a hurry sends each value once, and waits for no answer
# next: Does the sender keep this value
# rule: 7, 13
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/broadcast"))
import neighbours
from everybody_at_once import Direct


class Wrong(Direct):
    def compare(self):
        pass


neighbours.main(Wrong)
