# test: phases-one  its order is still that of the first step, without a signature
# next: the string that your replica signs
# rule: 3
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/pbft/python"))
from pbft import Replica, main


class Wrong(Replica):
    def message(self, type, *words, **more):
        body = super().message(type, *words, **more)
        if type == "pre_prepare":
            body["sig"] = None
        return body


main(Wrong)
