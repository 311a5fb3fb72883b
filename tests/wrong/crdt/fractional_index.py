# test: text-typing  each word has a position between those of its neighbours
# next: rather than to a position
# rule: 22
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import RGA, main


class Wrong(RGA):
    def visible(self):
        return sorted(self.words, key=self.words.get)

    def insert(self, index, word):
        positions = [0] + [self.words[word_id][0][0] for word_id in self.visible()] + [1]
        self.clock += 1
        self.words[self.clock, self.node.node_id] = (((positions[index] + positions[index + 1]) / 2, ""), word)
        return {"value": self.value()}


main(Wrong)
