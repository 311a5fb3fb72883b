# test: count-restart  after a crash it knows its own entry, and not what it had heard of others
# next: save every change to its clock
# rule: 4
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_init(self, msg):
        super().on_init(msg)
        self.time = {name: count for name, count in self.time.items() if name == self.node.node_id}


vector.main(Wrong)
