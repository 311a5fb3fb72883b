# test: retry-unsafe  an idempotent call whose attempts time out gets error 11
# next: the request or the reply was lost
# rule: 15
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/sidecar/python"))
import sidecar


class Wrong(sidecar.Sidecar):
    def give_up(self, call):
        self.node.reply_error(call, 11 if call["body"]["idempotent"] else 13, "the host failed")


sidecar.main(Wrong)
