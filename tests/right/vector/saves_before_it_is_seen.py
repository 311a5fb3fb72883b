"""A received note is reported to dlab, but saved only with the next timestamp that a node or a client sees."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class SavesLazily(vector.Vector):
    def on_note(self, msg):
        self.time = self.grow(self.merge(self.time, msg["body"]["time"]))
        self.node.state({"time": self.time})


vector.main(SavesLazily)
