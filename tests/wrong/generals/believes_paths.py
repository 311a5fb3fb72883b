# test: default-impostor  the sender is not compared with the path
# next: another sender's path
# rule: 11
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/generals/python"))
import generals


class Wrong(generals.General):
    def is_from_last_node(self, path, sender):
        return True


Wrong().node.run()
