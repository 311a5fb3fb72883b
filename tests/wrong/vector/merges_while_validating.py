# test: count-garbage  merges the valid entries of a vector that it then rejects
# next: validates the whole message
# rule: 6
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def checked(self, type, handler):
        inner = super().checked(type, handler)

        def handle(msg):
            time = msg["body"].get("time")
            if type == "receive" and isinstance(time, dict):
                self.time = self.merge(self.time, {name: n for name, n in time.items() if isinstance(n, int)})
            inner(msg)
        return handle


vector.main(Wrong)
