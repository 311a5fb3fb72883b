# test: count-garbage  does not look whether a request has its keys
# next: n1 exited with status 1
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def checked(self, type, handler):
        return handler


vector.main(Wrong)
