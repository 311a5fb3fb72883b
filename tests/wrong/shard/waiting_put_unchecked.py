# test: storm  a request that waited for a transfer runs without a new check of ownership
# next: -
# rule: 1, 2
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main  # noqa: E402


class Wrong(Shard):
    def pass_on(self, msg, act):
        def resume():
            if self.awaited:
                self.wait(resume)
            else:
                self.node.reply(msg, act(msg["body"]))
        if self.strategy == "ring" and self.home(self.map["now"], msg["body"]["key"]) == self.node.node_id:
            self.wait(resume)
        else:
            super().pass_on(msg, act)


main(Wrong)
