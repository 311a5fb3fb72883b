# test: count-odd  takes in the entry of the node that sent the message, and no others
# next: take the maximum of every entry
# rule: 1
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def on_note(self, msg):
        self.receive({msg["src"]: msg["body"]["time"][msg["src"]]})


vector.main(Wrong)
