# test: retry-unsafe  a timeout is reported as a definite failure
# next: the request or the reply was lost
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
from sidecar import Sidecar, main


class Wrong(Sidecar):
    def give_up(self, call):
        self.node.reply_error(call, 11, "the host failed")


main(sidecar=Wrong)
