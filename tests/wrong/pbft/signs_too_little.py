# test: phases-one  the type of a message is not signed: a prepare can be passed on as a commit
# next: the string that your replica signs
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def signature(self, name, type, view, number, digest):
        return super().signature(name, "", view, number, digest)


main(Wrong)
