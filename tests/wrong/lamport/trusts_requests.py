# test: count-garbage  does not look whether a request has its keys
# next: n1 exited with status 1
# rule: 6
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/lamport/python"))
import lamport


class Wrong(lamport.Lamport):
    def checked(self, type, handler):
        return handler


lamport.main(Wrong)
