# test: hash-four  a routing node relays only successful replies
# next: n2 refused it, and n1 sent nothing
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/shard/python"))
from shard import Shard, main


class Wrong(Shard):
    def pass_on(self, msg, act):
        def answered(answer):
            if answer["body"]["type"] != "error":
                self.node.reply(msg, answer["body"])
        self.node.rpc(self.home(self.map["now"], msg["body"]["key"]), msg["body"], answered)


main(Wrong)
