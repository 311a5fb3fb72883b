# test: count-garbage  counts a receipt before it looks at the message
# next: advance the clock before it validates
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/vector/python"))
import vector


class Wrong(vector.Vector):
    def checked(self, type, handler):
        inner = super().checked(type, handler)

        def handle(msg):
            if type == "receive" and not isinstance(msg["body"].get("time"), dict):
                self.tick()
            inner(msg)
        return handle


vector.main(Wrong)
