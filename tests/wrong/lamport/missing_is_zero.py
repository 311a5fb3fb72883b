# test: count-garbage  a stamp that is missing, or none, is read as 0, and the receipt counts
# next: validate the request's fields
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def checked(self, type, handler):
        right = super().checked(type, handler)

        def handle(msg):
            if type == "receive" and not isinstance(msg["body"].get("time"), int):
                msg["body"]["time"] = 0
            right(msg)
        return handle


lamport.main(Wrong)
