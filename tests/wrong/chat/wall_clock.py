# test: total-busy  orders by the time of day, and waits for 10 ms in case something earlier comes
# next: while an earlier one could still arrive
# rule: 12
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "right/chat"))
from stamps import Stamps, chat


class Wrong(Stamps):
    def entry(self, text):
        return [text, self.node.now()]

    def take(self, log, news):
        log += news

    def is_stable(self, first):
        self.node.timer("later", 5, self.look)
        return first[0] + 10 <= self.node.now()


chat.main(Wrong)
