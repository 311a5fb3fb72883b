# test: total-busy  shows the smallest stamp that it has, and does not wait until nothing earlier can come
# next: while an earlier one could still arrive
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/chat"))
from stamps import Stamps, chat


class Wrong(Stamps):
    def is_stable(self, first):
        return True


chat.main(Wrong)
