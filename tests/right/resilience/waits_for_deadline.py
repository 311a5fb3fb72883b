"""Rejects a timeout of 0 as malformed, and answers a call whose last attempt has timed out only at its deadline."""
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
from resilience import ATTEMPT_MS, MALFORMED, MAX_ATTEMPTS, Gateway, main


class Variant(Gateway):
    def on_call(self, msg):
        if msg["body"].get("timeout_ms") == 0:
            self.node.reply_error(msg, MALFORMED, "timeout_ms must be positive")
        else:
            super().on_call(msg)

    def attempt(self, call):
        call.times_out_at = self.node.now() + ATTEMPT_MS
        super().attempt(call)

    def on_result(self, call, succeeded, is_probe):
        now = self.node.now()
        if succeeded or call.attempts < MAX_ATTEMPTS or not call.times_out_at <= now < call.deadline:
            super().on_result(call, succeeded, is_probe)
            return
        call.upstream.breaker.record(False, is_probe, now)
        self.node.timer(f"give up {call.msg['body']['id']}", call.deadline - now, lambda: self.finish(call, "timeout"))


main(Variant)
