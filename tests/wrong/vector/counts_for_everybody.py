# test: count-two  raises the entry of the node to which it sends, since that one will have an event
# next: entry n2 counts events on n2 only
# rule: 2
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_send(self, msg):
        self.time[msg["body"]["to"]] = self.time.get(msg["body"]["to"], 0) + 1
        super().on_send(msg)


vector.main(Wrong)
