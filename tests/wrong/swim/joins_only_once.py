# test: storm  a join whose first message is lost is never retried
# next: retry after a timeout
# rule: 21
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/swim/python"))
from swim import Swim, main


class Wrong(Swim):
    def ask(self, name, body, then, wait_ms):
        if body["type"] == "hello":
            super().ask(name, body, lambda ok: ok and then(ok), 5000)
        else:
            super().ask(name, body, then, wait_ms)


main(Wrong)
