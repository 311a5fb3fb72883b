# test: deadline-expire  a call that times out gets error 13
# next: instead of its own
# rule: 4
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import Gateway, main


class Wrong(Gateway):
    def finish(self, call, error):
        if error:
            call.upstream.in_progress -= 1
            self.node.reply_error(call.msg, 13, error)
        else:
            super().finish(call, error)


main(gateway=Wrong)
