# test: count-garbage  a rejected send advances the clock
# next: advance the clock before it validates
# rule: 7
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def checked(self, type, handler):
        inner = super().checked(type, handler)

        def handle(msg):
            if type == "send" and not isinstance(msg["body"].get("to"), str):
                self.tick()
            inner(msg)
        return handle


lamport.main(Wrong)
