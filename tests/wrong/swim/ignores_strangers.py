# test: join-first  a node believes news of those alone whom it knows
# next: obtain the full membership list
# rule: 21
import pathlib, sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def is_newer(self, what, old):
        return old is not None and what > old

    def hello(self, msg):
        self.know(msg["src"], msg["body"]["news"][msg["src"]])
        super().hello(msg)


main(Wrong)
