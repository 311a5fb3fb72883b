# test: count-restart  answers a receive without saving the merged vector
# next: save every change to its clock
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_receive(self, msg):
        self.time = self.grow(self.merge(self.time, msg["body"]["time"]))
        self.node.reply(msg, {"type": "receive_ok", "time": self.time})


vector.main(Wrong)
