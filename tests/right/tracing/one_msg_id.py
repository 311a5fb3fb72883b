"""All attempts of a call have the same msg_id, so a late reply to one attempt ends the current one."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/tracing/python"))
import tracing


class Right(tracing.Service):
    def attempt(self, job, call, number):
        latest = self.node._last_id
        self.node._last_id = call.setdefault("msg_id", latest + 1) - 1
        super().attempt(job, call, number)
        self.node._last_id = max(latest, call["msg_id"])


Right().node.run()
