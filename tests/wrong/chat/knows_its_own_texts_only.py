# test: causal-far  a text waits for earlier ones of its own node, and not for what that node had read
# next: detect that a dependency is still missing
# rule: 11
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/chat"))
from vectors import Vectors, chat


class Wrong(Vectors):
    def entry(self, text):
        return [text, {self.me: self.shown[self.me]}]


chat.main(Wrong)
