# test: text-local  a delete takes the word out of the tree
# next: the word before it is deleted
# rule: 20, 18
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/crdt/python"))
from crdt import RGA, main


class Wrong(RGA):
    def delete(self, index):
        text = self.value()
        word = super().delete(index)["word"]
        return {"word": word, "value": [other for other in text if other != word]}

    def erase(self, word_id):
        del self.words[word_id]


main(Wrong)
