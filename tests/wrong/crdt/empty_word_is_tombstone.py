# test: text-typing  an empty word counts as deleted
# next: an empty or long one
# rule: 20, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import RGA, main


class Wrong(RGA):
    def merge(self, state):
        super().merge([[word_id, parent, word, deleted or not word] for word_id, parent, word, deleted in state])


main(Wrong)
