"""Matches work_ok by the call's id, so the late reply to one attempt ends the next. Asks the breaker before the longest
backoff, keeps it open for 700 ms, and has a real queue in the backend."""
import collections
import pathlib
import sys
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "solutions/resilience/python"))
import resilience


class Queue(resilience.Backend):
    def __init__(self, node):
        super().__init__(node)
        self.queue = collections.deque()

    def on_work(self, msg):
        if resilience.reject_malformed(self.node, msg, "id:int timeout_ms:int"):
            return
        wait_ms = max(0, self.busy_until - self.node.now()) + max(0, len(self.queue) - 1) * self.service_ms
        if self.fail_next > 0 or wait_ms + self.service_ms > msg["body"]["timeout_ms"]:
            self.fail_next = max(0, self.fail_next - 1)
            self.node.reply_error(msg, 11, "not run")
            return
        self.queue.append(msg)
        if len(self.queue) == 1:
            self.begin()

    def begin(self):
        self.busy_until = self.node.now() + self.service_ms
        self.node.timer("job", self.service_ms, self.end)

    def end(self):
        msg = self.queue.popleft()
        self.node.reply(msg, {"type": "work_ok", "id": msg["body"]["id"]})
        if self.queue:
            self.begin()


class Breaker(resilience.Breaker):
    def allows(self, now):
        return super().allows(now + 300)


class ById(resilience.Gateway):
    def attempt(self, call):
        call.is_over = False
        self.ask_breaker(call, 0)

    def ask_breaker(self, call, backoff_ms):
        if self.node.now() + backoff_ms + 5 >= call.deadline or not call.upstream.breaker.allows(self.node.now()):
            self.finish(call, "refused")
            return
        call.is_probe = call.upstream.breaker.state == "half-open"
        self.node.timer(f"call {call.msg['body']['id']}", backoff_ms, lambda: self.send(call))

    def send(self, call):
        call.attempts += 1
        attempt, key, timeout_ms = call.attempts, call.msg["body"]["id"], self.attempt_timeout(call)
        call.awaited = attempt
        self.node.timer(f"call {key}", timeout_ms, lambda: self.on_failure(call, attempt))

        def on_reply(reply):
            if reply["body"]["type"] == "work_ok":
                self.on_success(call)
            elif reply["body"]["code"] == 11:
                self.on_failure(call, attempt)
        self.node.rpc(call.upstream.name, {"type": "work", "id": key, "timeout_ms": timeout_ms}, on_reply, 5000)

    def on_success(self, call):
        if not call.is_over:
            call.upstream.breaker.record(True, call.is_probe, self.node.now())
            self.finish(call, "")

    def on_failure(self, call, attempt):
        if call.is_over or call.awaited != attempt:
            return
        call.awaited = None
        call.upstream.breaker.record(False, call.is_probe, self.node.now())
        if self.may_retry(call, 55):
            self.ask_breaker(call, 50)
        else:
            self.finish(call, "failed")

    def finish(self, call, error):
        call.is_over = True
        self.node.cancel_timer(f"call {call.msg['body']['id']}")
        super().finish(call, error)


resilience.main(ById, Breaker, Queue)
